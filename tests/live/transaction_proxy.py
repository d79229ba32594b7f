"""Kafka's transactions before KIP-890, for librdkafka, in a proxy before one brokerd.

The broker stores all batches as plain ones. The proxy knows their transactions, holds back those of
open ones, and empties those of aborted ones. It also keeps the offsets of the one group.
"""

import struct
import threading
import time

from lying_proxy import API_VERSIONS, PRODUCE, Request, offering
from record_batches import CHECKED_AT, PRODUCER_AT, replaced, rewrite_fetch, sealed

FETCH, OFFSET_FETCH, FIND_COORDINATOR, HEARTBEAT, INIT_PRODUCER_ID = 1, 9, 10, 12, 22
ADD_PARTITIONS, ADD_OFFSETS, END_TXN, TXN_OFFSET_COMMIT = 24, 25, 26, 28
REBALANCE_IN_PROGRESS, FENCED, INVALID_TXN_STATE = 27, 47, 48
TRANSACTIONAL = 0x10


def text(word):
    return struct.pack(">h", len(word)) + word


def take_compact(reader):
    size = max(reader.take(">B") - 1, 0)
    reader.at += size
    return reader.frame[reader.at - size:reader.at]


def name_of(batch):
    """From its checksum to its first sequence number, which a broker keeps."""
    return batch[CHECKED_AT - 4:57]


def emptied(batch):
    return sealed(replaced(batch[:57], 8, struct.pack(">i", 49)) + bytes(4))


class Transaction:
    def __init__(self, timeout):
        self.commits, self.deadline = None, time.monotonic() + timeout
        self.batches, self.offsets = [], {}


class Transactions:
    """Sound, until a subclass overrides one of the first four methods."""

    def shows(self, transaction, batch):
        """True, False, or None to hold it and all later batches back."""
        return transaction.commits

    def is_fenced(self, producer):
        return producer not in self.owners.values()

    def fence(self, producer):
        self.end(producer, False)

    def keeps_offsets(self, transaction):
        return transaction.commits

    def __init__(self):
        self.lock = threading.RLock()
        self.owners, self.timeouts, self.last, self.of_batch, self.offsets = {}, {}, {}, {}, {}

    def open(self):
        for producer, transaction in list(self.last.items()):
            if transaction.commits is None and time.monotonic() > transaction.deadline:
                self.end(producer, False)
                self.owners = {name: one for name, one in self.owners.items() if one != producer}
        return {producer: one for producer, one in self.last.items() if one.commits is None}

    def end(self, producer, commits):
        transaction = self.last.get(producer)
        if transaction and transaction.commits is None:
            transaction.commits = commits
            self.offsets.update(transaction.offsets if self.keeps_offsets(transaction) else {})

    def relay(self, request, ask):
        reader = Request(request.frame)
        if request.api == API_VERSIONS:
            return offering(request, ask(request.frame), (ADD_PARTITIONS, 0, 0),
                            (ADD_OFFSETS, 0, 0), (END_TXN, 0, 1), (TXN_OFFSET_COMMIT, 3, 3))
        if request.api == FIND_COORDINATOR:
            return ask(request.frame[:-1] + b"\0")
        if request.api in (FETCH, OFFSET_FETCH):
            return (self.fetch if request.api == FETCH else self.fetch_offsets)(reader, ask)
        step = {PRODUCE: self.produce, INIT_PRODUCER_ID: self.init, ADD_PARTITIONS: self.add,
                ADD_OFFSETS: self.add, END_TXN: self.finish,
                TXN_OFFSET_COMMIT: self.commit_offsets}.get(request.api)
        if not step or request.frame[reader.at:reader.at + 2] == b"\xff\xff":
            return ask(request.frame)
        with self.lock:
            self.open()
            return step(reader, ask)

    @staticmethod
    def without_id(reader):
        head = reader.frame[:reader.at]
        name = reader.take_text()
        return name, head + b"\xff\xff" + reader.frame[reader.at:]

    def init(self, reader, ask):
        name, frame = self.without_id(reader)
        answer = ask(frame)
        (producer,) = struct.unpack_from(">q", answer, 10)
        self.fence(self.owners.get(name))
        self.owners[name], self.timeouts[producer] = producer, reader.take(">i") / 1000
        return answer

    def caller(self, reader):
        reader.take_text()
        producer, _ = reader.take(">q"), reader.take(">h")
        return producer, FENCED if self.is_fenced(producer) else 0

    def add(self, reader, ask):
        producer, error = self.caller(reader)
        if not error and producer not in self.open():
            self.last[producer] = Transaction(self.timeouts[producer])
        answer = struct.pack(">ii", reader.correlation, 0)
        if reader.api == ADD_OFFSETS:
            return answer + struct.pack(">h", error)
        answer += struct.pack(">i", topics := reader.take(">i"))
        for _ in range(topics):
            answer += text(reader.take_text()) + struct.pack(">i", count := reader.take(">i"))
            answer += b"".join(struct.pack(">ih", reader.take(">i"), error) for _ in range(count))
        return answer

    def produce(self, reader, ask):
        _, frame = self.without_id(reader)
        reader = Request(frame)
        reader.take_timeout_ms()
        refusal = Request(frame)
        refusal.at = reader.at
        reader.take(">i"), reader.take_text()
        batch = frame[reader.at + 12:]
        (producer,) = struct.unpack_from(">q", batch, PRODUCER_AT)
        if self.is_fenced(producer) or producer not in self.open():
            return refusal.answer(FENCED if self.is_fenced(producer) else INVALID_TXN_STATE, -1)
        batch = sealed(replaced(batch, CHECKED_AT + 1,
                                bytes([batch[CHECKED_AT + 1] & ~TRANSACTIONAL])))
        self.of_batch[name_of(batch)] = self.last[producer]
        self.last[producer].batches.append(name_of(batch))
        return ask(frame[:reader.at + 12] + batch)

    def finish(self, reader, ask):
        producer, error = self.caller(reader)
        commits = reader.take(">?")
        if not error and producer in self.open():
            self.end(producer, commits)
        elif not error and self.last[producer].commits != commits:  # else it is a retry
            error = INVALID_TXN_STATE
        return struct.pack(">iih", reader.correlation, 0, error)

    def commit_offsets(self, reader, ask):
        reader.at += 1
        _, group, producer, _ = (take_compact(reader), take_compact(reader), reader.take(">q"),
                                 reader.take(">h"))
        generation, member, _ = reader.take(">i"), take_compact(reader), take_compact(reader)
        beat = ask(struct.pack(">hhih", HEARTBEAT, 0, 0, -1) + text(group) +
                   struct.pack(">i", generation) + text(member))
        (error,) = struct.unpack_from(">h", beat, 4)
        error = FENCED if self.is_fenced(producer) or producer not in self.open() else \
            0 if error == REBALANCE_IN_PROGRESS else error
        answer = struct.pack(">iBiB", reader.correlation, 0, 0, topics := reader.take(">B"))
        for _ in range(topics - 1):
            topic, count = take_compact(reader), reader.take(">B")
            answer += bytes([len(topic) + 1]) + topic + bytes([count])
            for _ in range(count - 1):
                partition, offset, _ = reader.take(">i"), reader.take(">q"), reader.take(">i")
                take_compact(reader), reader.take(">B")
                answer += struct.pack(">ihB", partition, error, 0)
                if not error:
                    self.last[producer].offsets[topic, partition] = offset
            answer += bytes([reader.take(">B")])
        return answer + b"\0"

    def fetch_offsets(self, reader, ask):
        answer = ask(reader.frame)
        while True:  # until they are stable
            with self.lock:
                if not any(one.offsets for one in self.open().values()):
                    offsets = dict(self.offsets)
                    break
            time.sleep(0.01)
        reader.frame, reader.at = answer, 8
        for _ in range(reader.take(">i")):
            topic = reader.take_text()
            for _ in range(reader.take(">i")):
                offset = offsets.get((topic, reader.take(">i")), -1)
                answer = replaced(answer, reader.at, struct.pack(">q", offset))
                reader.at += 12
                reader.take_text(), reader.take(">h")
        return answer

    def fetch(self, reader, ask):
        def committed(batches):
            for batch in batches:
                transaction = self.of_batch.get(name_of(batch))
                is_shown = self.shows(transaction, name_of(batch)) if transaction else True
                if is_shown is None:
                    return
                yield batch if is_shown else emptied(batch)

        answer = ask(reader.frame)
        if not reader.frame[reader.at + 16]:  # the isolation level
            return answer
        time.sleep(0.01)  # the broker does not wait while it has batches
        with self.lock:
            self.open()
            return rewrite_fetch(reader, answer, committed)
