#!/usr/bin/env python3
"""Records what clients of a cluster see, for `brokersim check`.

usage: recorder.py [-F PROPERTIES] HOST:PORT TOPIC COUNT [GROUP [MEMBERS]]

PROPERTIES is the file that kcat -F takes, for TLS and SASL.

Uses kafka-python. To record a program of yours, call begin() and ends(), then send() where it
sends, and drain() at the end. Use Member in place of KafkaConsumer to record a consumer group.
On a secured cluster call secure() first.
"""
import contextlib
import ctypes
import io
import json
import multiprocessing
import os
import re
import ssl
import sys
import threading
import time
import uuid
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from kafka import KafkaConsumer, KafkaProducer, TopicPartition  # type: ignore
from kafka.conn import BrokerConnection, ConnectionStates, get_ip_port_afi  # type: ignore
from kafka.errors import (  # type: ignore
    CommitFailedError, KafkaError, NoBrokersAvailable, NodeNotReadyError, OffsetOutOfRangeError,
    UnrecognizedBrokerVersion)
from kafka.protocol.types import Array, Int16, Int32, Schema, String  # type: ignore

OUTPUT = threading.RLock()  # acknowledgements come from another thread
os.register_at_fork(before=OUTPUT.acquire, after_in_parent=OUTPUT.release,
                    after_in_child=OUTPUT.release)
LOWEST_ACKED: dict[TopicPartition, ctypes.c_int64] = {}  # in memory that forked processes share
OLD_ENDS: dict[TopicPartition, int] = {}  # lower offsets hold the records of earlier runs
SECURITY: dict[str, Any] = {}  # the options of kafka-python that secure() has read
CONNECT_SECONDS = 30
IDLE_SECONDS = 120  # the command gives up on a group that handles nothing for this long
OFFSET_COMMIT, OFFSET_FETCH, JOIN_GROUP, SYNC_GROUP, DELETE_GROUPS = 8, 9, 11, 14, 42
# The errors with which a coordinator refuses a commit or a deletion before it writes anything.
REFUSALS = {3, 12, 14, 22, 24, 25, 27, 29, 30, 68, 69, 82}
LATEST = -1  # the timestamp with which ListOffsets asks for the end
# How each version of a consumer's assignment begins.
ASSIGNMENT = Schema(("version", Int16),
                    ("topics", Array(("topic", String("utf-8")), ("partitions", Array(Int32)))))


def write(**line: object) -> None:
    with OUTPUT:
        sys.stdout.write(json.dumps(line) + "\n")
        sys.stdout.flush()  # the lines of all processes must be in the order of time


def begin() -> None:
    write(format="brokersim-history/1", config={"acks": "all", "idempotent": False})


def read_properties(path: str) -> dict[str, str]:
    """Reads the file as kcat does. No error quotes a line, which may hold a secret."""
    with open(path, "rb") as file:
        content = file.read()
    is_wide = content[:2] in (b"\xff\xfe", b"\xfe\xff")
    found: dict[str, str] = {}
    lines = content.decode("utf-16" if is_wide else "utf-8-sig").splitlines()
    unfinished = ""
    for number, line in enumerate(lines):
        line, unfinished = unfinished + re.sub(r"\\([:=])", r"\1", line.strip()), ""
        if line.startswith("sasl.jaas.config") and "\\" in line:
            if "\\" in (unfinished := line.removesuffix("\\")):
                sys.exit(f"{path}:{number + 1}: for a login with escapes, write sasl.username and "
                         "sasl.password without them")
            continue
        if setting := re.fullmatch(r"([\w.]+)(?:=|\s+=\s*)(.*)", line):
            name, value = setting.groups()
            found["sasl.mechanisms" if name == "sasl.mechanism" else name] = value
            if name == "sasl.jaas.config":
                for word, _, quoted in re.findall(r"""\b(username|password)\s*=\s*(["'])(.*?)\2""",
                                                  value):
                    found[f"sasl.{word}"] = quoted
        elif line and not line.startswith("#"):
            sys.exit(f"{path}:{number + 1}: write one property=value in each line, as for kcat -F")
    return found


def tls_context(given: dict[str, str]) -> ssl.SSLContext:
    for name in given:
        if re.fullmatch(r"ssl\.((key|trust)store\..*|(key|certificate)\.pem|crl\.location)", name):
            sys.exit(f"the recorder cannot use {name}; name PEM files with ssl.ca.location, "
                     "ssl.certificate.location and ssl.key.location")
    authority = given.get("ssl.ca.location", "probe")
    place = {} if authority == "probe" else \
        {"capath" if os.path.isdir(authority) else "cafile": authority}
    context = ssl.create_default_context(cadata=given.get("ssl.ca.pem"), **place)  # type: ignore
    verifies = given.get("enable.ssl.certificate.verification", "").lower() not in \
        ("false", "f", "0")
    context.check_hostname = verifies and \
        given.get("ssl.endpoint.identification.algorithm", "https").lower() == "https"
    context.verify_mode = ssl.CERT_REQUIRED if verifies else ssl.CERT_NONE
    if "ssl.certificate.location" in given:
        context.load_cert_chain(given["ssl.certificate.location"], given.get("ssl.key.location"),
                                given.get("ssl.key.password", ""))
    if "ssl.cipher.suites" in given:
        context.set_ciphers(given["ssl.cipher.suites"])
    return context


def secure(path: str) -> dict[str, Any]:
    """Makes all clients of this module use a file for kcat -F. Returns the options for your own."""
    try:
        given = read_properties(path)
        protocol = given.get("security.protocol", "plaintext").upper()
        SECURITY.clear()
        SECURITY.update(security_protocol=protocol)
        if protocol.endswith("SSL"):
            SECURITY.update(ssl_context=tls_context(given))
    except (OSError, UnicodeError) as error:
        sys.exit(f"{path}, or a file that it names, cannot be read: "
                 f"{getattr(error, 'strerror', None) or 'it is not UTF-8'}")
    if protocol.startswith("SASL"):
        mechanism = given.get("sasl.mechanisms", "GSSAPI")
        if mechanism not in ("GSSAPI", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"):
            sys.exit(f"{path}: sasl.mechanisms must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or "
                     "GSSAPI")
        if mechanism != "GSSAPI" and not {"sasl.username", "sasl.password"} <= given.keys():
            sys.exit(f"{path}: {mechanism} needs sasl.username and sasl.password")
        SECURITY.update(sasl_mechanism=mechanism,
                        sasl_plain_username=given.get("sasl.username"),
                        sasl_plain_password=given.get("sasl.password"),
                        sasl_kerberos_service_name=given.get("sasl.kerberos.service.name", "kafka"))
    return dict(SECURITY)


def refusal(broker: str) -> str:
    """Why the broker does not let this client in. kafka-python only logs it, and tries again."""
    states: list[str] = []
    probe: Any = BrokerConnection(*get_ip_port_afi(broker), **SECURITY, api_version=None,
                                  state_change_callback=lambda *_: states.append(probe.state))
    try:
        if probe.connect_blocking(3):
            return ""
    except ssl.SSLCertVerificationError as error:
        return f"its certificate is not trusted: {error.verify_message}"
    except ssl.SSLError as error:
        return f"it refuses TLS, or the certificate of the client: {error.reason}"
    except KafkaError:
        pass  # the words of the broker may repeat the password
    finally:
        probe.close()
    return "it refuses the login" if ConnectionStates.AUTHENTICATING in states else ""


def connect(kind: Any, brokers: str, **options: object) -> Any:
    """kafka-python takes a starting broker, which closes connections, for a very old one."""
    deadline = time.monotonic() + CONNECT_SECONDS
    first = (brokers.split(",") if isinstance(brokers, str) else brokers)[0]
    while time.monotonic() < deadline:
        if SECURITY and refusal(first) and (reason := refusal(first)):  # once, it may have crashed
            sys.exit(f"cannot connect to {first}: {reason}")
        try:
            client = kind(bootstrap_servers=brokers, **{**SECURITY, **options})
            if client.config["api_version"] >= (0, 10):
                return client
            client.close()
        except (NoBrokersAvailable, NodeNotReadyError, UnrecognizedBrokerVersion):
            pass
        time.sleep(0.2)
    raise NoBrokersAvailable(f"{brokers} has not served for {CONNECT_SECONDS} s; does it need "
                             "TLS or SASL?")


def lowest_acked(place: TopicPartition) -> ctypes.c_int64:
    with OUTPUT:
        if place not in LOWEST_ACKED:
            LOWEST_ACKED[place] = multiprocessing.RawValue(ctypes.c_int64, 2**63 - 1)
        return LOWEST_ACKED[place]


def send(producer: KafkaProducer, topic: str, partition: int, value: str) -> None:
    if partition is None or not isinstance(value, str):
        raise TypeError("send() needs the number of a partition, and a text")
    payload, serializer = value.encode(), producer.config["value_serializer"]
    if serializer and not (callable(serializer) and serializer(payload) == payload):
        raise ValueError("send() needs a producer without a value_serializer")
    acks = {0: "0", 1: "1"}.get(producer.config["acks"], "all")
    lowest = lowest_acked(TopicPartition(topic, partition))

    def record(what: str, **offset: object) -> None:
        message = dict(f="send", key=f"{topic}/{partition}", value=value, **offset)
        write(process="producer", type=what, f="send", mops=[message], acks=acks)

    def acknowledged(offset: int) -> None:
        if 0 <= offset < lowest.value:
            lowest.value = offset
        record("ok", offset=offset)
    record("invoke")
    try:
        sent = producer.send(topic, payload, partition=partition)
    except Exception:
        record("info")
        raise
    sent.add_callback(lambda stored: acknowledged(stored.offset))
    sent.add_errback(lambda error: record("info"))  # after a timeout it may still be stored


def ends(brokers: str, topic: str) -> dict[TopicPartition, int]:
    reader = connect(KafkaConsumer, brokers)
    numbers = reader.partitions_for_topic(topic) or sys.exit(f"topic {topic} does not exist")
    places = [TopicPartition(topic, number) for number in numbers]
    for place in places:
        lowest_acked(place)  # before any fork
    old = dict(reader.end_offsets(places))
    OLD_ENDS.update(old)
    return old


def is_control(record: Any) -> bool:
    """kafka-python 2.0 also returns the control records of the brokers."""
    return record.value is None and len(record.key or b"") == 4


def key_of(place: Any) -> str:
    return f"{place.topic}/{place.partition}"


def listed(record: Any) -> list[object]:
    return [record.offset, (record.value or b"").decode(errors="replace")]


class Tap:
    """Records the group requests of one client, including those that it makes on its own."""

    def __init__(self, client: Any, name: str, on_join: Callable[[], None] = lambda: None):
        self.name, self.on_join, self.send = name, on_join, client.send
        self.owned: list[str] = []
        client.send = self.tapped_send

    def record(self, outcome: str, f: str, **fields: object) -> None:
        write(process=self.name, type=outcome, f=f, **fields)

    def tapped_send(self, node: Any, request: Any, *more: Any, **options: Any) -> Any:
        invoke = {OFFSET_COMMIT: self.commit, OFFSET_FETCH: self.fetch, JOIN_GROUP: self.join,
                  SYNC_GROUP: self.sync, DELETE_GROUPS: self.delete}.get(request.API_KEY)
        complete = invoke(request) if invoke else None
        future = self.send(node, request, *more, **options)
        if complete:
            future.add_callback(complete).add_errback(lambda error: complete(None))
        return future

    # Each of these records an invocation. The function that it returns takes the response, or None.

    def commit(self, request: Any) -> Callable[[Any], None]:
        asked = {f"{topic}/{part[0]}": part[1] for topic, parts in request.topics for part in parts}
        named = vars(request)  # version 7 renames the fields
        fields = dict(group=named.get("group_id") or named["consumer_group"],
                      generation=named.get("generation_id",
                                           named.get("consumer_group_generation_id", -1)))
        self.record("invoke", "commit", offsets=asked, **fields)

        def complete(response: Any) -> None:
            errors = {f"{topic}/{number}": error for topic, parts
                      in (response.topics if response else ()) for number, error in parts}
            stored = {key: asked[key] for key in asked if errors.get(key) == 0}
            refused = errors and set(errors.values()) <= REFUSALS
            self.record("ok" if stored else "fail" if refused else "info", "commit",
                        offsets=stored or asked, **fields)
        return complete

    def fetch(self, request: Any) -> Callable[[Any], None]:
        self.record("invoke", "committed", group=request.consumer_group)

        def complete(response: Any) -> None:
            topics = response.topics if response and not getattr(response, "error_code", 0) else ()
            offsets = {f"{topic}/{part[0]}": part[1] for topic, parts in topics for part in parts
                       if part[-1] == 0}
            self.record("ok" if offsets else "fail", "committed", group=request.consumer_group,
                        offsets=offsets)
        return complete

    def join(self, request: Any) -> Callable[[Any], None]:
        self.on_join()
        if self.owned:  # kafka-python rebalances eagerly
            self.assign([])
        self.record("invoke", "join", group=request.group)

        def complete(response: Any) -> None:
            if response and response.error_code == 0:
                self.record("ok", "join", generation=response.generation_id,
                            member=response.member_id)
            else:
                self.record("fail" if response else "info", "join")
        return complete

    def sync(self, request: Any) -> Callable[[Any], None]:
        def complete(response: Any) -> None:
            if response and response.error_code == 0 and response.member_assignment:
                _, topics = ASSIGNMENT.decode(io.BytesIO(response.member_assignment))
                self.assign([TopicPartition(topic, number) for topic, numbers in topics
                             for number in numbers], generation=request.generation_id)
        return complete

    def delete(self, request: Any) -> Callable[[Any], None]:
        for group in request.groups_names:
            self.record("invoke", "delete_group", group=group)

        def complete(response: Any) -> None:
            errors = dict(response.results if response else ())
            for group in request.groups_names:
                error = errors.get(group)
                self.record("ok" if error == 0 else "fail" if error in REFUSALS else "info",
                            "delete_group", group=group)
        return complete

    def assign(self, places: Iterable[Any], **fields: object) -> None:
        self.owned = sorted(map(key_of, places))
        self.record("ok", "assign", keys=self.owned, **fields)


def watch(administrator: Any, name: str = "administrator") -> None:
    """Records the offsets that a KafkaAdminClient lists, and the groups that it deletes."""
    Tap(administrator._client, name)


class Member(KafkaConsumer):  # type: ignore
    """A KafkaConsumer that records its joins, assignments, records, commits and resets."""

    def __init__(self, *topics: str, name: str = "", **options: Any):
        if not options.get("group_id") or options.get("value_deserializer"):
            raise ValueError("a Member needs a group_id, and takes no value_deserializer")
        super().__init__(*topics, **{**SECURITY, **options})
        self.name = name or f"member-{uuid.uuid4().hex[:8]}"
        self.subscribed: list[str] = []
        self.is_reading = False
        self.tap = Tap(self._client, self.name, self.record_subscription)
        seek = self._subscription.seek

        def tapped_seek(place: TopicPartition, offset: int) -> None:
            state = self._subscription.assignment[place]
            if state.awaiting_reset:
                self.record("reset", offsets={key_of(place): offset},
                            to="latest" if state.reset_strategy == LATEST else "earliest")
            seek(place, offset)
        self._subscription.seek = tapped_seek

    def record(self, f: str, **fields: object) -> None:
        self.is_reading = True
        self.tap.record("ok", f, group=self.config["group_id"], **fields)

    def record_subscription(self) -> None:
        keys = sorted(f"{topic}/{number}" for topic in self.subscription() or ()
                      for number in self._client.cluster.partitions_for_topic(topic) or ())
        if keys != self.subscribed:
            self.subscribed = keys
            self.record("subscribe", keys=keys)

    @staticmethod
    def of_this_run(records: Iterable[Any]) -> dict[str, list[object]]:
        by_key: dict[str, list[object]] = {}
        for each in records:
            place = TopicPartition(each.topic, each.partition)
            first = min(OLD_ENDS.get(place, 0), lowest_acked(place).value)
            if each.offset >= first and not is_control(each):
                by_key.setdefault(key_of(place), []).append(listed(each))
        return by_key

    def record_poll(self, records: Iterable[Any]) -> None:
        if by_key := self.of_this_run(records):
            self.tap.record("ok", "poll", mops=[dict(f="poll", records=by_key)])

    def poll(self, timeout_ms: int = 0, max_records: Any = None,
             update_offsets: bool = True) -> Any:
        batches = super().poll(timeout_ms, max_records, update_offsets)
        if update_offsets:  # else the iterator hands them out one by one
            self.record_poll(each for batch in batches.values() for each in batch)
        return batches

    def __next__(self) -> Any:
        record = super().__next__()
        self.record_poll([record])
        return record

    def handled(self, *records: Any) -> None:
        """The application has finished these records."""
        if by_key := self.of_this_run(records):
            self.record("handle", records=by_key)

    @contextlib.contextmanager
    def handling(self, *records: Any) -> Iterator[None]:
        """Calls handled() unless the block raises an exception."""
        yield
        self.handled(*records)

    def assign(self, partitions: Any) -> None:
        super().assign(partitions)
        self.tap.assign(partitions, group=self.config["group_id"])

    def record_seek(self) -> None:
        self.record("assign", keys=self.tap.owned, seek=True)

    def seek(self, partition: TopicPartition, offset: int) -> None:
        super().seek(partition, offset)
        self.record_seek()

    def seek_to_beginning(self, *partitions: TopicPartition) -> None:
        super().seek_to_beginning(*partitions)
        self.record_seek()

    def seek_to_end(self, *partitions: TopicPartition) -> None:
        super().seek_to_end(*partitions)
        self.record_seek()

    def close(self, *more: Any, **options: Any) -> None:
        super().close(*more, **options)
        if getattr(self, "is_reading", False):  # one that only commits is an administrator
            self.record("leave")
            self.is_reading = False


def crashed(name: str) -> None:
    """Call it after you have killed the process of the Member with this name."""
    write(process=name, type="info", f="leave")


def drain_partition(reader: KafkaConsumer, place: TopicPartition, before: int) -> None:
    reader.assign([place])
    # If the log was lost meanwhile, it has restarted at an offset below `before`.
    own = min(before, lowest_acked(place).value)
    beginning, end = reader.beginning_offsets([place])[place], reader.end_offsets([place])[place]
    start, records = max(beginning, min(own, end)), []
    reader.seek(place, start)
    while reader.position(place) < end:
        for batch in reader.poll(timeout_ms=1000).values():
            records += [listed(each) for each in batch
                        if each.offset < end and not is_control(each)]
    write(process="drain", type="ok", f="drain", key=key_of(place), start=start, hw=end,
          records=records)


def drain(brokers: str, topic: str, before: dict[TopicPartition, int]) -> None:
    """before: the ends of the partitions before the first send(); older records are not read."""
    reader = connect(KafkaConsumer, brokers, enable_auto_commit=False,
                     auto_offset_reset="none")  # otherwise it would silently jump to the end
    numbers = reader.partitions_for_topic(topic) or sys.exit(f"topic {topic} no longer exists")
    places = [TopicPartition(topic, each) for each in sorted(numbers)]
    for place in sorted(before):
        if place.topic == topic and place not in places:
            print(f"partition {topic}/{place.partition} no longer exists", file=sys.stderr)
    while places:
        try:
            with OUTPUT:  # an acknowledgement beyond the sampled end must follow the drain's line
                drain_partition(reader, places[0], before.get(places[0], 0))
            del places[0]
        except OffsetOutOfRangeError:
            print("retention has overtaken the read, which begins again", file=sys.stderr)


def consume(member: Member, reached: dict[TopicPartition, int], stop: threading.Event) -> None:
    """Handles records and then commits them, until `stop` is set. A fatal error sets it."""
    while not stop.is_set():
        try:
            batches = member.poll(timeout_ms=200)
            for batch in batches.values():
                member.handled(*batch)
            if batches:
                member.commit()
            for place in member.assignment():
                reached[place] = max(reached.get(place, 0), member.position(place))
        except CommitFailedError:
            pass  # a rebalance came first, and the next poll joins again
        except KafkaError as error:
            print(f"{member.name}: {error!r}", file=sys.stderr)
            if not error.retriable:
                stop.set()
    member.close()


@contextlib.contextmanager
def consuming(brokers: str, topic: str, group: str, members: int) -> Iterator[None]:
    """Runs a group during the block, and afterwards until it has read the topic to its end."""
    reached: dict[TopicPartition, int] = {}
    stop = threading.Event()
    threads = []
    for number in range(1, members + 1):
        member = connect(Member, brokers, name=f"member-{number}", group_id=group,
                         enable_auto_commit=False, auto_offset_reset="earliest")
        member.subscribe([topic])
        threads.append(threading.Thread(target=consume, args=(member, reached, stop), daemon=True))
        threads[-1].start()
    yield
    goal = connect(KafkaConsumer, brokers).end_offsets([each for each in OLD_ENDS
                                                        if each.topic == topic])
    seen, deadline = dict(reached), time.monotonic() + IDLE_SECONDS
    while any(seen.get(place, 0) < end for place, end in goal.items()):
        if stop.wait(0.1):
            sys.exit(f"group {group} cannot go on; brokerd needs the topic __consumer_offsets")
        if reached != seen:
            seen, deadline = dict(reached), time.monotonic() + IDLE_SECONDS
        elif time.monotonic() > deadline:
            print(f"group {group} has stood still for {IDLE_SECONDS} s", file=sys.stderr)
            break
    stop.set()
    for thread in threads:
        thread.join(CONNECT_SECONDS)


def main(brokers: str, topic: str, count: str, group: str = "", members: str = "2") -> None:
    begin()
    # Retries outlast the delivery timeout: kafka-python 2.3 leaves a batch open until then if a
    # broken connection ends its last attempt.
    client = connect(KafkaProducer, brokers, acks="all", retries=2000)
    partitions = sorted(client.partitions_for(topic))
    old = ends(brokers, topic)
    run = uuid.uuid4().hex[:8]  # tells these messages from those of other runs
    with consuming(brokers, topic, group, int(members)) if group else contextlib.nullcontext():
        for i in range(int(count)):
            send(client, topic, partitions[i % len(partitions)], f"{run}/1/{i}")
        client.close()
    drain(brokers, topic, old)


if __name__ == "__main__":
    if sys.argv[1:2] == ["-F"] and len(sys.argv) > 2:
        secure(sys.argv[2])
        del sys.argv[1:3]
    if not 4 <= len(sys.argv) <= 6 or not all(map(str.isdigit, sys.argv[3::2])):
        sys.exit(__doc__)
    main(*sys.argv[1:])
