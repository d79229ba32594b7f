"""brokersim live against brokers that are broken on purpose, one way for each code of the judge.

A proxy makes a sound broker lie. The codes that are missing need what librdkafka does not show:
watermarks, the bounds of batches, control records, or the disks of the brokers.
"""

import json
import struct
import subprocess

import pytest

from cluster import Cluster, free_port
from environment import BROKERD, BROKERSIM
from live_case import Live, fault, scenario
from lying_proxy import PRODUCE, LyingProxy, Request
from record_batches import Produce, crc32c, offset_of, replaced, rewrite_fetch, sealed

FETCH, OFFSET_COMMIT, SYNC_GROUP, DELETE_GROUPS = 1, 8, 14, 42
MESSAGE_TOO_LARGE = 10
STRUCK = 8  # the offset at which most brokers misbehave
VALUE_BYTES = 32


def client_of(request):
    return request.frame[10:Request(request.frame).at]


def answering(request, error, offset):
    reader = Request(request.frame)
    reader.take_timeout_ms()
    return reader.answer(error, offset)


def renumbered(batch, change):
    """The batch with one message, whose number differs by `change` and whose checksum is right."""
    at = len(batch) - 1 - VALUE_BYTES  # a count of headers follows the value
    value = batch[at:-1]
    value = replaced(value, 12, struct.pack("<I", struct.unpack_from("<I", value, 12)[0] + change))
    crc = crc32c(value[:16] + value[20:])
    return sealed(replaced(batch, at, replaced(value, 16, struct.pack("<I", crc))))


class Broker:
    """Sound, until a subclass overrides a step."""

    partitions, workload, script = 1, {}, ()

    def __init__(self):
        self.produced, self.held, self.consumer = -1, None, None

    def relay(self, request, ask):
        if request.api == PRODUCE:
            self.produced += 1
            step = self.strike if self.produced == STRUCK else self.store
            return step(request, Produce(request), ask)
        if request.api == FETCH:
            self.consumer = self.consumer or client_of(request)  # the final read comes later
            is_final = client_of(request) != self.consumer
            return rewrite_fetch(request, ask(request.frame),
                                 lambda batches: self.serve(is_final, batches))
        return self.coordinate(request, ask)

    def store(self, request, produce, ask):
        return ask(produce.frame())

    def strike(self, request, produce, ask):
        return self.store(request, produce, ask)

    def serve(self, is_final, batches):
        return batches

    def coordinate(self, request, ask):
        return ask(request.frame)


class DropsABatch(Broker):
    def strike(self, request, produce, ask):
        return answering(request, 0, 1_000_000)


class StoresTwice(Broker):
    def strike(self, request, produce, ask):
        return [ask(produce.frame()), ask(produce.frame())][0]


class StoresWhatItRefuses(Broker):
    workload = {"idempotent": False, "retry_attempts": 0}

    def strike(self, request, produce, ask):
        ask(produce.frame())
        return answering(request, MESSAGE_TOO_LARGE, -1)


class InventsARecord(Broker):
    ahead = 1_000_000

    def strike(self, request, produce, ask):
        answer = ask(produce.frame())
        produce.batch = renumbered(produce.batch, self.ahead)
        ask(produce.frame())
        return answer


class KnowsTheFuture(InventsARecord):
    ahead = 15


class MixesPartitions(Broker):
    partitions = 2

    def strike(self, request, produce, ask):
        produce.partition ^= 1
        ask(produce.frame())
        return answering(request, 0, 1_000_000)


class NamesAWrongOffset(Broker):
    def strike(self, request, produce, ask):
        ask(produce.frame())
        return answering(request, 0, 1_000_000)


class SwapsTwoBatches(Broker):
    def strike(self, request, produce, ask):
        self.held = produce
        return answering(request, 0, STRUCK + 1)

    def store(self, request, produce, ask):
        answer = ask(produce.frame())
        if self.held:
            ask(self.held.frame())
            self.held = None
        return answer


class FlipsABit(Broker):
    def serve(self, is_final, batches):
        if self.held or not batches or offset_of(batches[0]) < STRUCK:
            return batches
        self.held = True
        return [batches[0][:-2] + bytes([batches[0][-2] ^ 1]) + batches[0][-1:]]


class ShowsAnotherRecord(Broker):
    def serve(self, is_final, batches):
        return [renumbered(batch, -1) if offset_of(batch) == STRUCK and not is_final
                else batch for batch in batches]


class ServesBackwards(Broker):
    def serve(self, is_final, batches):
        offsets = list(map(offset_of, batches))
        if is_final or STRUCK not in offsets:
            return batches
        at = offsets.index(STRUCK)
        return batches[:at] + (batches[at:][::-1] if batches[at + 1:] else [])


class SkipsARecord(Broker):
    def serve(self, is_final, batches):
        return [each for each in batches if offset_of(each) != STRUCK or is_final]


class ForgetsARecord(Broker):
    def serve(self, is_final, batches):
        return [each for each in batches if offset_of(each) != STRUCK or not is_final]


GROUP = {"group": "billing", "session_timeout": "2s", "max_poll_interval": "2s",
         "commit": "after_handling"}


class SkipsForAGroup(SkipsARecord):
    workload = GROUP


class Coordinator(Broker):
    workload = GROUP

    @staticmethod
    def committed(request):
        """Of OffsetCommit v7: where each offset is, and an answer that all are stored."""
        assert request.version == 7
        reader = Request(request.frame)
        reader.take_text(), reader.take(">i"), reader.take_text(), reader.take_text()
        assert reader.take(">i") == 1, "one topic"
        topic, partitions = reader.take_text(), reader.take(">i")
        answer = struct.pack(">iiih", request.correlation, 0, 1, len(topic)) + topic
        answer += struct.pack(">i", partitions)
        places = []
        for _ in range(partitions):
            answer += struct.pack(">ih", reader.take(">i"), 0)
            places.append(reader.at)
            reader.take(">q"), reader.take(">i"), reader.take_text()
        return places, answer


class StoresNoCommit(Coordinator):
    def coordinate(self, request, ask):
        return self.committed(request)[1] if request.api == OFFSET_COMMIT else ask(request.frame)


class StoresAnotherOffset(Coordinator):
    def coordinate(self, request, ask):
        frame = request.frame
        for at in self.committed(request)[0] if request.api == OFFSET_COMMIT else ():
            frame = replaced(frame, at, struct.pack(">q", 1_000_000))
        return ask(frame)


class DeletesNoGroup(Coordinator):
    script = (fault("leave", "member_leave", at="500ms", target="members(billing)",
                    **{"for": "1500ms"}),
              fault("delete", "group_admin", at="1500ms", args={"action": "delete"}))

    def coordinate(self, request, ask):
        if request.api != DELETE_GROUPS:
            return ask(request.frame)
        return struct.pack(">ii", request.correlation, 0) + request.frame[request.at:] + b"\0\0"


class AssignsTwice(Coordinator):
    workload = GROUP | {"consumers": 2}

    def coordinate(self, request, ask):
        answer = ask(request.frame)
        if request.api != SYNC_GROUP or answer[8:10] != b"\0\0":
            return answer
        assignment = struct.pack(">hih6siii", 0, 1, 6, b"orders", 1, 0, -1)
        return answer[:10] + struct.pack(">i", len(assignment)) + assignment


class AcceptsAnyCommit(Coordinator):
    partitions = 2
    workload = GROUP | {"consumers": 2, "handling_time": "40ms", "poll_records": 10,
                        "messages": 100}
    script = (fault("stall", "member_stall", at="1s", target="member(billing/1)",
                    args={"part": "process", "phase": "handling"}, **{"for": "6s"}),)

    def coordinate(self, request, ask):
        answer = ask(request.frame)
        return self.committed(request)[1] if request.api == OFFSET_COMMIT else answer


class TestBrokenBrokers(Live):
    def play(self, broker, code):
        """Returns the codes that `check` finds in the history of a round."""
        topics = ("--topic", f"orders:{broker.partitions}", "--topic", "__consumer_offsets")
        cluster = self.cleanup.enter_context(Cluster(BROKERD, 1, topics))
        front = free_port()
        cluster.flags += ["--advertise", f"127.0.0.1:{front}"]
        proxy = LyingProxy(front, int(cluster.addresses[0].split(":")[1]), relay=broker.relay)
        self.cleanup.callback(proxy.close)
        cluster.form()
        whole = scenario(workload={"messages": 30, "rate": "25/s", "batch_records": 1,
                                   "payload": f"{VALUE_BYTES}B", "producers": 1, "consumers": 1,
                                   **broker.workload})
        whole["cluster"]["topics"][0]["partitions"] = broker.partitions
        if broker.script:
            whole["faults"] = {"script": list(broker.script)}
        self.live(whole, "--cluster", f"127.0.0.1:{front}", "--topic", "orders", "--keep",
                  code=code)
        judged = subprocess.run([BROKERSIM, "check", "-", "--json"], capture_output=True, text=True,
                                input=self.kept("history.jsonl"), check=False)
        return {each["code"] for each in json.loads(judged.stdout)["anomalies"]}

    def test_sound_broker(self):
        assert self.play(Coordinator(), code=0) == set()
        ops = [json.loads(line) for line in self.kept("history.jsonl").splitlines()[1:]]
        done = [op for op in ops if op["type"] == "ok"]
        assert {op.get("generation") for op in done if op["f"] == "commit"} == {1}
        assert [op["offsets"] for op in done if op["f"] == "committed"][-1] == {"orders/0": 31}

    @pytest.mark.parametrize("broker, codes", [
        (DropsABatch, "LOST_ACKED"), (StoresTwice, "DUPLICATE"),
        (StoresWhatItRefuses, "ABORTED_READ"), (InventsARecord, "PHANTOM"),
        (MixesPartitions, "WRONG_PARTITION"), (KnowsTheFuture, "READ_BEFORE_SEND"),
        (FlipsABit, "CORRUPT_RECORD"), (ShowsAnotherRecord, "INCONSISTENT_OFFSET"),
        (NamesAWrongOffset, "ACK_OFFSET_MISMATCH"),
        (SwapsTwoBatches, "REALTIME_REORDER PRODUCER_REORDER"),
        (ServesBackwards, "POLL_NONMONOTONIC"), (SkipsARecord, "POLL_SKIP"),
        (ForgetsARecord, "READ_THEN_LOST"), (SkipsForAGroup, "GROUP_SKIP"),
        (StoresNoCommit, "COMMIT_LOST"), (DeletesNoGroup, "DELETION_LOST"),
        (StoresAnotherOffset, "PHANTOM_OFFSET"), (AssignsTwice, "TWO_OWNERS"),
        (AcceptsAnyCommit, "ZOMBIE_COMMIT")])
    def test_is_found(self, broker, codes):
        assert self.play(broker(), code=1) >= set(codes.split())
