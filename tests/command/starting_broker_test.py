"""A simulated broker that restarts gets no request until its log is recovered."""

from support import run

SCENARIO = "scenarios/regressions/clients-of-a-starting-broker.json"


def test_starting_broker_refuses_clients():
    refused = 0
    for seed in (1, 3, 4):
        log = run("replay", SCENARIO, "--seed", seed, "--log", "full", "--window", "1..99999",
                  check=True).stdout
        start = log.index("n1/2 start")
        starting = log[start:log.index("n1/2 orders/0 serving", start)]
        assert "n1 gets" not in starting, f"seed {seed}: a request reached the starting broker"
        refused += starting.count("n1/2 refuses ")
    assert refused > 0, "no client tried the starting broker"
