"""brokersim live and the recorder on a broker behind TLS and SASL/PLAIN."""

import pathlib
import ssl
import struct
import subprocess
import sys
import time

import pytest

from environment import BROKERSIM, ROOT
from live_case import Live, fault, scenario
from lying_proxy import API_VERSIONS, CREATE_TOPICS, Request, offering, read_frame, write_frame
from transaction_proxy import Transactions, text

SASL_HANDSHAKE, SASL_AUTHENTICATE = 17, 36
TOPIC_AUTHORIZATION_FAILED, SASL_AUTHENTICATION_FAILED = 29, 58
PASSWORD = "c0rrect=horse #9"


class Gate:
    """Lets only the user alice pass. Its refusal repeats the password, as a careless broker may."""

    def __init__(self, folder, name="IP:127.0.0.1"):
        self.certificate, key = folder / "certificate.pem", folder / "key.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=broker", "-addext",
                        f"subjectAltName={name}", "-keyout", key, "-out", self.certificate],
                       check=True, capture_output=True)
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(self.certificate, key)
        self.strangers = 0  # connections without TLS, and requests without a login

    def admit(self, near, ask):
        self.strangers += near.recv(1, 2) not in (b"", b"\x16")  # a peek
        near = self.tls.wrap_socket(near, server_side=True)
        while (request := Request(read_frame(near))).api == API_VERSIONS:
            write_frame(near, offering(request, ask(request.frame), (SASL_HANDSHAKE, 0, 1),
                                       (SASL_AUTHENTICATE, 0, 0)))
        if request.api != SASL_HANDSHAKE:
            self.strangers += 1
            raise ConnectionError("no login")
        write_frame(near, struct.pack(">ihi", request.correlation, 0, 1) + text(b"PLAIN"))
        login = read_frame(near)
        is_known = login.endswith(f"\0alice\0{PASSWORD}".encode())
        if request.version > 0:
            error = 0 if is_known else SASL_AUTHENTICATION_FAILED
            write_frame(near, struct.pack(">ih", Request(login).correlation, error) +
                        text(b"not " + login.split(b"\0")[-1]) + bytes(4))
        elif is_known:
            write_frame(near, b"")
        if not is_known:
            raise ConnectionError("wrong login")
        return near


def command_lines():
    for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        try:
            yield path.read_bytes()
        except OSError:
            pass


class TestSecured(Live):
    def secure(self, relay=lambda request, ask: ask(request.frame), gate=None, **changed):
        """Starts the broker, and returns the path of the properties."""
        self.gate = gate or Gate(self.folder)
        self.address = self.behind(relay, "--topic", "__consumer_offsets",
                                   admit=self.gate.admit)[1]
        lines = {"bootstrap.servers": self.address, "security.protocol": "SASL_SSL",
                 "ssl.ca.location": self.gate.certificate, "sasl.mechanisms": "PLAIN",
                 "sasl.username": "alice", "sasl.password": PASSWORD, "acks": "0",
                 **{name.replace("_", "."): value for name, value in changed.items()}}
        path = self.folder / "kcat.conf"
        path.write_text("".join(f"{name}={value}\n" for name, value in lines.items() if value))
        return str(path)

    def record(self, properties):
        return subprocess.run([sys.executable, "reports/import/recorder.py", "-F", properties,
                               self.address, "orders", "20", "billing", "1"], cwd=ROOT, text=True,
                              capture_output=True, timeout=120, check=False)

    def test_every_connection_logs_in(self):
        """With members, transactions, an administrator, and the probes after a pause."""
        properties = self.secure(Transactions().relay)
        pid = self.cluster.processes[1].pid
        workload = {"messages": 200, "rate": "100/s", "transaction_records": 5, "group": "billing",
                    "members": 1, "commit": "transaction", "request_timeout": "10s"}
        script = [fault("list", "group_admin", args={"action": "describe"}),
                  fault("rest", "pause", target="n1", at="1s", **{"for": "500ms"})]
        words = self.words(scenario(workload=workload, faults={"script": script}), "-F", properties,
                           "--topic", "orders", "--keep", "--verbose", "--json",
                           "--on", f"pause=kill -STOP {pid}", "--on", f"resume=kill -CONT {pid}")
        members = 0
        with open(self.folder / "said", "wb") as said, \
                subprocess.Popen(words, cwd=ROOT, stdout=said, stderr=said) as process:
            while process.poll() is None:
                lines = list(command_lines())
                members += sum(b"--group-member" in line for line in lines)
                assert not any(PASSWORD.encode() in line for line in lines)
                time.sleep(0.2)
        said = (self.folder / "said").read_text()
        assert process.returncode == 0 and members > 0, said
        assert "these are ignored: acks" in said
        assert self.gate.strangers == 0
        written = [path.read_text() for path in self.folder.glob("out/*/round-1/*")]
        assert len(written) == 4 and not any("horse" in one for one in [said, *written])

    @pytest.mark.parametrize("changed, reason", [
        ({"sasl_password": "wrong-horse"}, "refuses the login"),
        ({"ssl_ca_location": None}, "the certificate of 127.0.0.1"),
        ({"security_protocol": "SSL"}, "ask for authentication"),
        ({"security_protocol": "PLAINTEXT"}, "TLS")])
    def test_refusal_is_named(self, changed, reason):
        properties = self.secure(**changed)
        said = self.live(scenario(), "-F", properties, code=75)
        assert reason in said and "horse" not in said

    @pytest.mark.parametrize("changed, reason", [
        ({"ssl_ca_location": "missing.pem"}, "ssl.ca.location"),
        ({"sasl_mechanisms": "SCRAM-SHA512"}, "mechanism"),
        ({"sasl_password": None}, "sasl.password")])
    def test_mistake_in_the_properties_is_named(self, changed, reason):
        properties = self.secure(**changed)
        assert reason in self.live(scenario(), "-F", properties, code=2)
        said = self.record(properties).stderr
        assert "Traceback" not in said and (reason in said or "cannot be read" in said)

    def test_certificate_of_another_host(self):
        properties = self.secure(gate=Gate(self.folder, "DNS:elsewhere.invalid"))
        assert "it must name that host" in self.live(scenario(), "-F", properties, code=75)
        assert "certificate" in self.record(properties).stderr

    def test_client_without_certificate(self):
        gate = Gate(self.folder)
        gate.tls.verify_mode = ssl.CERT_REQUIRED
        gate.tls.load_verify_locations(gate.certificate)
        properties = self.secure(gate=gate)
        said = self.live(scenario(), "-F", properties, code=75)
        assert "refuses the certificate of the client" in said
        with open(properties, "a", encoding="utf-8") as file:
            file.write(f"ssl.certificate.location={gate.certificate}\n"
                       f"ssl.key.location={self.folder / 'key.pem'}\n")
        self.live(scenario(workload={"messages": 10}), "-F", properties, "--topic", "orders")

    def test_no_right_to_create_topics(self):
        def relay(request, ask):
            if request.api != CREATE_TOPICS:
                return ask(request.frame)
            request.take(">i")
            return struct.pack(">iii", request.correlation, 0, 1) + text(request.take_text()) + \
                struct.pack(">hh", TOPIC_AUTHORIZATION_FAILED, -1)

        said = self.live(scenario(), "-F", self.secure(relay), code=75)
        assert "--create --topic brokersim-test --partitions 2 --replication-factor 1" in said

    def test_recorder(self):
        recorded = self.record(self.secure())
        assert recorded.returncode == 0, recorded.stderr
        assert "horse" not in recorded.stdout + recorded.stderr
        judged = subprocess.run([BROKERSIM, "check", "-"], input=recorded.stdout, text=True,
                                capture_output=True, check=False)
        assert judged.returncode == 0 and "0 of 20 acked" in judged.stdout

    def test_recorder_names_a_refused_login(self):
        recorded = self.record(self.secure(sasl_password="wrong-horse"))
        assert recorded.returncode != 0 and "refuses the login" in recorded.stderr
        assert "horse" not in recorded.stderr
