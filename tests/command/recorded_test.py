"""`check` with what ordinary clients leave behind: sound logs pass, and real faults in them show.
"""

import json
import random
import re
import subprocess

import pytest

from environment import BROKERSIM, ROOT


def check(*arguments, text=""):
    """Exit code and everything that was printed."""
    done = subprocess.run([BROKERSIM, "check", *map(str, arguments)], input=text, text=True,
                          capture_output=True, timeout=120, check=False)
    return done.returncode, done.stdout + done.stderr


class Log:
    """A history of one partition, as a recorder of ordinary clients writes it."""

    def __init__(self, **config):
        self.lines = [{"format": "brokersim-history/1",
                       "config": {"acks": "all", "idempotent": False, **config}}]
        self.records = []  # the log of the broker: values, None for what clients cannot read

    def write(self, process, kind, f, **more):
        self.lines.append({"process": process, "type": kind, "f": f, **more})

    def send(self, value, copies=1, stored=True, **more):
        message = {"f": "send", "key": "t/0", "value": value, **more}
        self.write(1, "invoke", "send", mops=[message])
        self.records += [value] * copies
        offset = len(self.records) - 1
        if not stored:
            self.records[offset] = None
        self.write(1, "ok", "send", mops=[{**message, "offset": offset}])

    def read(self, offsets, process="c1"):
        found = [[i, self.records[i]] for i in offsets if self.records[i] is not None]
        self.write(process, "ok", "poll", mops=[{"f": "poll", "records": {"t/0": found}}])

    def drain(self):
        found = [[i, value] for i, value in enumerate(self.records) if value is not None]
        self.write("drain", "ok", "drain", key="t/0", start=0, hw=len(self.records), records=found)

    def check(self):
        return check("-", "--json", text="".join(json.dumps(line) + "\n" for line in self.lines))

    def codes(self):
        """Of the anomalies, each with its number."""
        _, said = self.check()
        anomalies = json.loads(said.splitlines()[0])["anomalies"]
        found = [each["code"] for each in anomalies]
        return {code: found.count(code) for code in found}


class TestHistories:
    def test_examples(self):
        """The example of the page and that of --help pass."""
        page = (ROOT / "docs/reference/history-format.md").read_text()
        for text in (check("--help")[1], re.search(r"```json\n(.*?)```", page, re.DOTALL).group(1)):
            lines = [line for line in text.splitlines() if line.startswith("{")]
            assert len(lines) > 3
            code, said = check("-", text="\n".join(lines))
            assert code == 0, said

    def test_start_behind_end(self):
        """Retention cannot have deleted what lies behind the end of the log."""
        log = Log()
        log.send("m1")
        log.write("drain", "ok", "drain", key="t/0", start=1000, hw=0, records=[])
        assert log.codes() == {"LOST_ACKED": 1}

    def test_caveats(self):
        """The report says where the clients' own settings may explain a finding."""
        lone, late = Log(acks="1"), Log()
        lone.send("m1", stored=False)
        late.send("m1")
        late.send("m2")
        late.records.append("m1")
        for log, words in ((lone, "acks=1 promises nothing"), (late, "held back an earlier")):
            log.drain()
            code, said = check("-", text="\n".join(map(json.dumps, log.lines)))
            assert (code, words in said) == (1, True), said

    def test_retries(self):
        log = Log()
        for i in range(30):
            log.send(i, copies=2 if i % 7 == 3 else 1)
        log.drain()
        assert log.codes() == {}
        log.lines.pop()
        log.records += [4, 5]  # the broker appends them again
        log.records[9] = None
        log.drain()
        assert log.codes() == {"DUPLICATE": 2, "LOST_ACKED": 1}

    def test_known_attempts(self):
        """A recorder that counts attempts proves more."""
        log = Log()
        log.send("a", copies=2)
        log.lines[-1]["attempts"] = 1
        log.drain()
        assert log.codes() == {"DUPLICATE": 1}

    def test_rebalances(self):
        for subscribes in (True, False):
            log = Log(idempotent=True)
            for i in range(20):
                log.send(i)
            log.read(range(5, 10))
            if subscribes:
                log.write("c1", "ok", "subscribe", keys=["t/0"])
            log.read(range(7, 12))
            log.read(range(12, 14), "c2")
            log.read(range(14, 20))
            assert log.codes() == {}
            log.drain()
            assert log.codes() == {}
            log.lines.pop()
            log.records[15] = None
            log.read([13, 14, 16, 17], "c2")
            log.lines.pop(-2 - subscribes)  # what c1 had read is unread
            assert "LOST_ACKED" in log.codes()

    def test_control_records(self):
        log = Log(idempotent=True)
        log.records.append(None)
        for i in range(10):
            log.send(i)
            log.records += [None] if i % 4 == 0 else []
        log.drain()
        assert log.codes() == {}
        log.lines.pop()
        log.records[3] = None
        log.drain()
        assert log.codes() == {"LOST_ACKED": 1}

    def test_compacted(self):
        for names_keys in (True, False):
            log = Log(idempotent=True, compacted=True)
            for i in range(20):
                log.send(i, **({"record_key": f"k{i % 4}"} if names_keys else {}))
            log.records[:16] = [None] * 16
            log.drain()
            assert log.codes() == {}
            log.lines.pop()
            log.records[19] = None
            log.drain()
            assert log.codes() == {"LOST_ACKED": 1}
        log.lines[0]["config"].pop("compacted")
        assert 'say "compacted":true' in check("-", text="\n".join(map(json.dumps, log.lines)))[1]

    def test_deletions(self):
        """A deletion has no payload, and goes in the end."""
        log = Log(idempotent=True, compacted=True)
        log.send("a", record_key="k")
        log.send(None, record_key="k")
        log.send("b", record_key="other")
        log.records[0] = None
        log.drain()
        assert log.codes() == {}

    def test_equal_payloads(self):
        log = Log(idempotent=True)
        for i in range(10):
            log.send("ping")
            log.send(i)
        log.drain()
        assert log.codes() == {}
        log.records[4] = None
        log.lines[-1]["records"].pop(4)
        assert log.codes() == {"LOST_ACKED": 1}
        # Without offsets, their number tells the same.
        for line in log.lines[1:-1]:
            line["mops"][0].pop("offset", None)
        assert log.codes() == {"LOST_ACKED": 1}
        log.lines[-1]["records"] += [[20, "ping"], [21, "ping"]]
        log.lines[-1]["hw"] = 22
        assert log.codes() == {"DUPLICATE": 1}

    def test_changed_payloads(self):
        """Recorders change texts; a cluster does not."""
        for sent, read in (("007", 7), ("m1\n", "m1"), ("Order 1", "order 1"), ("m0", "b'm0'"),
                           ("M\u00fcller", "Mu\u0308ller"), ("\uac00", "\u1100\u1161"),
                           ("1234567890123456789", 1234567890123456800), ("100000", "1e5"),
                           ("+7", 7), ('{"id":1,"b":2}', '{"b": 2, "id": 1}'),
                           ("x & y", "x%20&%20y"), ("x & y", "x &amp; y"),
                           ("M\u00fcller", "M\\u00fcller"), ("M\u00fcller", "M\u00c3\u00bcller"),
                           ("M\u00fcller", "b'M\\xc3\\xbcller'"), ("M\u00fcller", "M\ufffdller"),
                           ("M\u00fcller", "M?ller"), ("message-1", "bWVzc2FnZS0x"),
                           ("message-1", "6d6573736167652d31"), ("Stra\u00dfe", "STRASSE"),
                           ("\U0001f600", "\\ud83d\\ude00")):
            for words, code in (({}, 125), ({"as_written": True}, 1)):
                log = Log(idempotent=True, **words)
                log.send("first")
                log.send(sent)
                log.records[1] = read
                log.drain()
                got, said = log.check()
                print("case:", sent, read, words)
                assert got == code, said
                assert ("LOST_ACKED" if words else '"as_written":true') in said

    def test_misspelled_settings(self):
        for key, known in (("Compacted", "compacted"), ("compactd", "compacted"),
                           ("maxInFlight", "max_in_flight"), ("unknwon", "unknown"),
                           ("compact", "compacted"), ("retentoin", "retention")):
            code, said = Log(**{key: True}).check()
            assert code == 125, said
            for word in (f"'{key}'", f"'{known}'"):
                assert word in said
        log = Log(client="kafka-python", linger_ms=5)  # keys of other programs
        log.send("a")
        log.drain()
        assert log.check()[0] == 0
        log.lines[0]["compacted"] = True
        assert "write 'compacted' into 'config'" in log.check()[1]

    def test_joined_histories(self):
        log = Log()
        log.send("a")
        log.lines += log.lines
        code, said = log.check()
        assert code == 125
        assert "a second header" in said

    @pytest.mark.second_tier
    def test_long(self):
        """100,000 messages pass, and one lost among them shows. tests/bench limits the cost."""
        log = Log()
        for i in range(100_000):
            log.send(f"0f3a91bc/1/{i}")
        log.drain()
        assert log.check()[0] == 0
        del log.lines[-1]["records"][54_321]
        assert log.codes()["LOST_ACKED"] == 1


class TestLists:
    @pytest.fixture(autouse=True)
    def set_up(self, tmp_path):
        self.sent, self.received = tmp_path / "sent.csv", tmp_path / "received.txt"

    def check(self, sent, received, *flags):
        self.sent.write_text("".join(f"{line}\n" for line in sent))
        self.received.write_text("".join(f"{line}\n" for line in received))
        return check("--csv", self.sent, self.received, *flags)

    def expect(self, code, words, sent, received, *flags):
        got, said = self.check(sent, received, *flags)
        assert got == code, said
        for word in words:
            assert word in said
        if not any(word.startswith("LOST_ACKED") for word in words):
            assert "LOST_ACKED" not in said
        return said

    def test_incident(self):
        """100 sent, 71 distinct received, 62 missing, 29 twice."""
        old = [*range(42, 166, 2), *range(42, 100, 2)]  # records of two other runs
        received = [*old, *range(9)]
        assert len(received) == 100
        self.expect(1, ["PHANTOM 33", "UNSEEN 62", "RECEIVED_AGAIN 29", "71 different",
                        "no loss is proved", "The list ends after 100 lines"],
                    range(100), received)

    def test_plain(self):
        self.expect(0, ["every acknowledged message was received"], range(50), range(50))
        self.expect(6, ["UNSEEN 2", "12, 30"], range(50), set(range(50)) - {12, 30})
        self.expect(1, ["LOST_ACKED 2", "12, 30"], range(50), set(range(50)) - {12, 30},
                    "--complete")
        self.expect(6, ["RECEIVED_AGAIN 1", "rebalance"], range(50), [*range(50), 7])

    def test_offsets(self):
        """Partition, offset and message, as kcat prints them; sent with answers."""
        sent = ["value,answer", *(f"m{i},ok" for i in range(60))]
        log = [[], [], []]
        for i in range(60):
            log[i % 3].append(f"m{i}")
        received = [f"{p} {o} {value}" for p in range(3) for o, value in enumerate(log[p])]
        self.expect(0, ["partition,offset,value"], sent, received)
        twice = [*received, "1 20 m7"]
        self.expect(6, ["DUPLICATE_ALLOWED 1", "--idempotent"], sent, twice)
        self.expect(1, ["DUPLICATE 1", "m7"], sent, twice, "--idempotent")
        self.expect(0, ["delivered again"], sent, [*received, received[5]])
        # A consumer that began late, and one that was carried over a record.
        acked = ["value;partition;offset", *(f"m{i};{i % 3};{i // 3}" for i in range(60))]
        self.expect(6, ["UNSEEN 1"], acked, received[1:])
        self.expect(1, ["LOST_ACKED 1", "m15"], acked, [r for r in received if "m15" not in r])
        self.expect(1, ["LOST_ACKED 1", "m15"], acked, [f"m{i}" for i in range(60) if i != 15])

    def test_forms(self):
        """Separators, quotes, headings, missing cells, payloads with separators."""
        forms = [
            (["value,partition,offset,error", *(f'"a, ""{i}""",0,{i},' for i in range(20))],
             [f'a, "{i}"' for i in range(20)]),
            (["Message\tStatus", *(f"x{i}\tOK" for i in range(20))],
             ["offset\tpayload", *(f"{i}\tx{i}" for i in range(20))]),
            ([f'{{"id":{i},"to":"b"}}' for i in range(20)],
             [f'0 {i} {{"id":{i},"to":"b"}}' for i in range(20)]),
            (["message | time | acked",
              *(f"order {i} of anna | 17000000000{i:02} | true" for i in range(20))],
             [f"order {i} of anna" for i in reversed(range(20))]),
            ([f"  {i}" for i in range(20)], [f"{i}\r" for i in range(20)]),
            (["value", *range(100, 120)],
             ["partition;offset;value", *(f"0;{i};{i + 100}" for i in range(20))]),
        ]
        for sent, received in forms:
            print("case:", sent[1])
            self.expect(0, [], sent, received)

    def test_answers(self):
        """A message that was not acknowledged may be there or not."""
        sent = [f"m{i},{'timed out' if i in (3, 4) else 'ok'}" for i in range(20)]
        received = [f"m{i}" for i in range(20) if i != 3]
        self.expect(0, ["18 acknowledged, 2 not", "RECOVERED 1"], sent, received, "--complete",
                    "--sent-columns=value,answer")
        errors = [f"m{i},,timed out" if i == 3 else f"m{i},{i}," for i in range(20)]
        self.expect(0, ["19 acknowledged, 1 not"], ["value,offset,error", *errors], received,
                    "--complete")
        short = [f"m{i}" if i == 3 else f"m{i},0,{i}" for i in range(20)]
        self.expect(0, ["19 acknowledged, 1 not"], ["value,partition,offset", *short], received,
                    "--complete")

    def test_equal_payloads(self):
        sent = ["ping"] * 50
        self.expect(0, [], sent, sent)
        self.expect(1, ["LOST_ACKED 2"], sent, sent[2:], "--complete")
        self.expect(6, ["UNSEEN 2"], sent, sent[2:])

    def test_compacted(self):
        sent = ["value,partition,offset", *(f"m{i},0,{i}" for i in range(20))]
        received = [f"0 {i} m{i}" for i in range(12, 20)]
        self.expect(0, ["REMOVED 12"], sent, received, "--complete", "--compacted")

    def test_random(self):
        """Sound lists of every form are never called lost or doubled; a loss always shows."""
        dice = random.Random(25)
        for _ in range(60):
            count, partitions = dice.randrange(20, 300), dice.randrange(1, 5)
            log = [[] for _ in range(partitions)]
            sent, values = [], [f"v{i:03}" for i in range(count)]
            for value in values:
                where = dice.randrange(partitions)
                log[where] += [None] * (dice.random() < 0.05)
                log[where].append(value)
                sent.append((value, where, len(log[where]) - 1))
            separator = dice.choice([",", ";", "\t", "|", " "])
            records = [(p, o, value) for p in range(partitions)
                       for o, value in enumerate(log[p]) if value]
            lost = dice.choice(records[1:-1])
            form = dice.choice([lambda r: r, lambda r: r[2:], lambda r: r[1:] + r[:1]])
            answers = dice.choice([lambda s: s, lambda s: s[:1], lambda s: (s[0], "ok")])

            def lines(rows, pick, separator=separator):
                return [separator.join(map(str, pick(row))) for row in rows]

            print("case:", lines(sent, answers)[0], lines(records, form)[0])
            named = ("--sent-columns=" + ",".join(answers(("value", "partition", "offset"))),
                     "--received-columns=" + ",".join(form(("partition", "offset", "value"))))
            named = [option.replace(",ok", ",answer") for option in named]
            self.expect(0, [], lines(sent, answers), lines(records, form), *named)
            self.expect(1, ["LOST_ACKED 1", lost[2]], lines(sent, answers),
                        lines([r for r in records if r != lost], form), "--complete", *named)

    def test_pipeline(self):
        """One list may come from a pipe, and a wrong call says what is wrong."""
        self.sent.write_text("a\nb\n")
        code, said = check("--csv", self.sent, "-", text="b\na\n")
        assert code == 0, said
        for code, word, arguments in (
                (125, "no/such", ["--csv", "no/such", self.sent]),
                (125, "only one", ["--csv", "-", "-"]),
                (2, "history", []), (2, "--csv", [self.sent, "--complete"]),
                (2, "value", ["--csv", self.sent, self.sent, "--sent-columns", "offset"])):
            got, said = check(*arguments)
            assert got == code, said
            assert word in said
        self.received.write_text("x\ny\n")
        code, said = check("--csv", self.sent, self.received)
        assert code == 125, said
        assert "no message in common" in said
