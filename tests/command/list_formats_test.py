"""`check --csv` with what Kafka's tools print, and with payloads that look like columns or answers.
"""

import base64
import json
import os
import random
import re
import subprocess

import pytest

from environment import BROKERSIM, ROOT
from support import pasted, run


def write(tmp_path, sent, received):
    for name, lines in (("sent", sent), ("received", received)):
        (tmp_path / name).write_text("".join(f"{line}\n" for line in lines))
    return ["check", "--csv", tmp_path / "sent", tmp_path / "received"]


def gives(tmp_path, what, code, words, sent, received, *options):
    done = run(*write(tmp_path, sent, received), *options)
    said = done.stdout + done.stderr
    assert done.returncode == code and all(word in said for word in words), what
    return said


def placed(values, lost=None):
    """As `kcat -f '%p %o %s\\n'` prints them."""
    return [f"0 {700 + i} {value}" for i, value in enumerate(values) if i != lost]


def test_payloads_are_opaque(tmp_path):
    orders = [json.dumps({"order": f"o{i}", "status": "failed" if i == 3 else "confirmed"})
              for i in range(8)]
    for received in (placed(orders, 3), orders[:3] + orders[4:]):
        gives(tmp_path, "a payload's own status is no answer", 1, ["LOST_ACKED 1", '"o3"'], orders,
              received, "--complete", "--sent-format=lines")
    gives(tmp_path, "a quote begins a payload", 0, ["3 different messages"],
          ["value,partition,offset,answer", "m0,0,700,ok", '"""Alice"" paid",0,701,ok',
           "m2,0,702,ok"], placed(["m0", '"Alice" paid', "m2"]))
    encoded = [base64.b64encode(b"order%dx" % i).decode() for i in range(8)]
    gives(tmp_path, "Base64 is no NAME=VALUE", 0, ["8 different messages"], encoded,
          placed(encoded), "--complete")
    quoted = [f'"order {i}"' for i in range(8)]
    gives(tmp_path, "payloads keep their own quotes", 0, ["kcat-json"], quoted,
          [json.dumps({"topic": "orders", "partition": 0, "offset": i, "tstype": "create", "ts": 1,
                       "broker": 1, "key": None, "payload": value})
           for i, value in enumerate(quoted)])


def test_aborted(tmp_path):
    sent = ["value,partition,offset,outcome", "a,0,700,committed", "b,0,701,aborted"]
    gives(tmp_path, "an aborted record was read", 77, ["--read-committed"], sent, placed("ab"))
    gives(tmp_path, "by a consumer of committed records", 1, ["ABORTED_READ 1"], sent, placed("ab"),
          "--read-committed")


def test_transactional_history():
    """An aborted record is found, whether or not the history calls its send a transaction."""
    def history(config):
        mops = [[{"f": "send", "key": "t/0", "value": value}] for value in "ab"]
        return run("check", "-", input="\n".join(map(json.dumps, [
            {"format": "brokersim-history/1",
             "config": {"acks": "all", "idempotent": True, **config}},
            *({"process": 1, "type": kind, "f": "send", "mops": mop}
              for mop, end in zip(mops, ("ok", "fail")) for kind in ("invoke", end)),
            {"process": "drain", "type": "ok", "f": "drain", "key": "t/0", "start": 0, "hw": 4,
             "records": [[0, "a"], [2, "b"]]}])))

    for config in ({"transactional": True}, {"contiguous": False}):
        judged = history(config)
        assert "ABORTED_READ 1" in judged.stdout and "GAP" not in judged.stdout


def test_tools_of_kafka(tmp_path):
    def events(*middle):
        return [json.dumps({"timestamp": 1799000000000, **event}) for event in (
            {"name": "startup_complete"}, *middle, {"name": "shutdown_complete"})]

    def records(name):
        return [{"name": name, "key": None, "value": str(i), "topic": "orders", "partition": i % 2,
                 "offset": 500 + i // 2} for i in range(12)]

    sent = events(*records("producer_send_success"), {"name": "tool_data", "sent": 12, "acked": 12})
    read = [{"name": "partitions_assigned", "partitions": [{"topic": "orders", "partition": 0}]},
            *records("record_data"), {"name": "records_consumed", "count": 12, "partitions": []}]
    gives(tmp_path, "the verifiable tools", 0, ["12 acknowledged"], sent, events(*read))
    gives(tmp_path, "they show a loss", 1, ["LOST_ACKED 1"], sent, events(*read[:5], *read[6:]))
    jobs = [(i % 2, 40 + i // 2, f"job-{i}") for i in range(8)]
    gives(tmp_path, "the labels of the console consumer", 1, ["DUPLICATE 1", "job-6"],
          ["value,partition,offset", *(f"{job},{p},{o}" for p, o, job in jobs)],
          [*(f"Partition:{p}\tOffset:{o}\t{job}" for p, o, job in [*jobs, (0, 44, "job-6")]),
           "Processed a total of 9 messages"], "--idempotent", "--complete")
    gives(tmp_path, "a format string of kcat", 1, ["LOST_ACKED 1", "b) c"],
          ["value,offset", "a,0", "b) c,1", "d,2"], ["t[0]: a (0)", "t[0]: d (2)"],
          "--received-format", r"kcat:%t[%p]: %s (%o)\n")


def test_control_characters(tmp_path):
    said = gives(tmp_path, "a lost message is printed safely", 1,
                 ["m1 <U+001B>[31m<U+000A>::error::x"],
                 ["value,partition,offset,answer", "m0,0,700,ok", '"m1 \x1b[31m',
                  '::error::x",0,701,ok', "m2,0,702,ok"], placed(["m0", "m1", "m2"], 1))
    assert "\x1b" not in said and "\n::" not in said, "without ESC or a command"


def test_questions_name_commands(tmp_path):
    """The reader of the question knows which command fits, and each of them gives a verdict."""
    for sent, received in (
            (["m1 ok", "m2 timeout", "m3 ok"], ["m1", "m3"]),
            (["value,status", "m1,ok", "m2,queued", "m3,ok"], ["m1", "m3"]),
            (['{"id":"a1","status":"ok"}', '{"id":"b2","status":"failed"}'], ["a1"])):
        said = gives(tmp_path, f"{sent[1]} has two readings", 125, [f"  | {sent[0]}\n"], sent,
                     received, "--complete")
        commands = re.findall(r"^    (.* check --csv .*)", said.replace("WORD", "ok"), re.MULTILINE)
        assert {pasted(command).returncode for command in commands} == {0, 1}


def test_guess_neither_excuses_nor_accuses(tmp_path):
    ids = [f"order-{i}" for i in range(1, 9)]
    without = ids[:6] + ids[7:]
    rows = [json.dumps({"partition": 0, "offset": None if i == 6 else i, "id": each})
            for i, each in enumerate(ids)]
    for what, sent, received in (
            ("a status in the payload",
             [json.dumps({"id": each, "status": "ok" if each in without else "failed"})
              for each in ids], without),
            ("an offset in the payload", rows, rows[:6] + rows[7:]),
            ("counts without padding", [f"{2 if each == ids[6] else 1} {each}" for each in ids],
             ids),
            ("the first message looks like a heading", ["id", *ids], ids),
            ("sends and acks are separate lines",
             [json.dumps(line) for i, each in enumerate(ids) for line in (
                 {"event": "send", "value": each}, {"event": "ack", "partition": 0, "offset": i})],
             placed(ids))):
        gives(tmp_path, what, 125, [], sent, received, "--complete")
    gives(tmp_path, "a heading with a column of no role", 0, [],
          ["value,field1", *(f"{each},x" for each in ids)], ids)


def test_prose(tmp_path):
    records = [(topic, i, f"{topic}-{i}") for i in range(8) for topic in ("parcels", "returns")]
    sent = ["starting", *(f"09:15:10 added topic {topic} partition 1 offset {i} value {value}"
                          for topic, i, value in records)]
    received = [f"{topic}/1/{i}\t{value}" for topic, i, value in records]
    patterns = (
        r"--sent-format=regex:topic (?P<topic>\S+) partition (?P<partition>\d+) "
        r"offset (?P<offset>\d+) value (?P<value>.*)",
        r"--received-format=regex:(?P<topic>\w+)/(?P<partition>\d+)/(?P<offset>\d+)"
        r"\t(?P<value>.*)")
    gives(tmp_path, "without a pattern", 125, ["regex:"], sent, received)
    gives(tmp_path, "with one", 0, ["1 lines do not match"], sent, received, *patterns)
    gives(tmp_path, "a copy", 1, ["DUPLICATE 1"], sent, [*received, "parcels/1/8\tparcels-7"],
          "--idempotent", *patterns)


def test_base_offsets(tmp_path):
    values = [f"m{i}" for i in range(12)]
    sent = [json.dumps({"value": value, "baseOffset": str(700 + i // 4 * 4)})
            for i, value in enumerate(values)]
    gives(tmp_path, "one offset for each batch", 125, ["base offset"], sent, placed(values),
          "--sent-columns=value:value,offset:baseOffset")


def dumped(*batches):
    """As kafka-dump-log prints them. A batch: (producer, payloads), or (producer, "ABORT")."""
    lines, offset = ["Dumping orders-0/00000000000000000000.log", "Starting offset: 0"], 0
    for producer, content in batches:
        is_marker = isinstance(content, str)
        records = ([f"endTxnMarker: {content} coordinatorEpoch: 0"] if is_marker
                   else [f"payload: {each}" for each in content])
        lines.append(f"baseOffset: {offset} lastOffset: {offset + len(records) - 1} count: "
                     f"{len(records)} baseSequence: 0 lastSequence: 0 producerId: {producer} "
                     "producerEpoch: 0 partitionLeaderEpoch: 0 "
                     f"isTransactional: {str(producer > 0).lower()} "
                     f"isControl: {str(is_marker).lower()} position: 0 CreateTime: 1 size: 1 "
                     "magic: 2 compresscodec: NONE crc: 1 isvalid: true")
        for record in records:
            lines.append(f"| offset: {offset} CreateTime: 1 keysize: -1 valuesize: 2 sequence: 0 "
                         f"headerKeys: [] {record}")
            offset += 1
    return lines


def test_dump_log(tmp_path):
    gives(tmp_path, "a batch is stored twice", 1, ["DUPLICATE 2"], ["m1", "m2", "m3"],
          dumped((-1, ["m1", "m2"]), (-1, ["m1", "m2"]), (-1, ["m3"])), "--idempotent")
    log = dumped((7, ["m1"]), (8, ["m2", "m3"]), (7, "COMMIT"), (8, "ABORT"))
    gives(tmp_path, "aborted records are read", 1, ["ABORTED_READ 2"], log, ["m1", "m2", "m3"],
          "--read-committed")
    gives(tmp_path, "they are not", 0, [], log, ["m1"], "--read-committed")


def test_options(tmp_path):
    for option, word in (("--sent-format=xml", "kcat-json"), ("--sent-format=kcat", "kcat:FORMAT"),
                         ("--received-format=json:x", "write json"),
                         ("--sent-columns=value:a,offset", "ROLE:NAME")):
        gives(tmp_path, option, 2, [word], ["a"], ["a"], option)
    page = (ROOT / "docs/reference/list-formats.md").read_text()
    names = re.findall(r"^  ([a-z-]+)\S*  +\S", run("check", "--help").stdout.split(
        "name its format:")[1], re.MULTILINE)
    assert len(names) > 12 and all(re.search(rf"^\| .*`{name}[`:\[]", page, re.MULTILINE)
                                   for name in names), "the manual has every format"


def cost(tmp_path, sent, received):
    """Processor seconds and kB of memory for lists with a loss."""
    with subprocess.Popen([BROKERSIM, *write(tmp_path, sent, received), "--complete"],
                          stdout=subprocess.DEVNULL) as process:
        _, status, used = os.wait4(process.pid, 0)
    assert os.waitstatus_to_exitcode(status) == 1, "the loss is found"
    return used.ru_utime + used.ru_stime, used.ru_maxrss


@pytest.mark.second_tier
def test_costs_are_linear(tmp_path):
    def rows(count):
        return (["value,partition,offset,answer",
                 *(f"msg-{i},{i % 4},{i // 4},ok" for i in range(count))],
                (f"{i % 4} {i // 4} msg-{i}" for i in range(count) if i % 100 != 7))

    def equal_rows(count):
        return ["ping"] * count, (f"{i % 4} {i // 4} ping" for i in range(count - 1))

    def texts(size):
        dice = random.Random(1)
        words = ["".join(dice.choices("abcdefgh", k=6)) for _ in range(999)] + ['"', ",", "=", "{"]
        return [f"doc-{i} " + " ".join(dice.choices(words, k=size // 20)) + "." for i in range(20)]

    def long_lines(size):
        return texts(size), placed(texts(size), 7)

    def long_cells(size):
        broken = [text.replace(" ", "\n") for text in texts(size)]
        cells = ['"{}"'.format(text.replace('"', '""')) for text in broken]
        return ["value,answer", *(f"{cell},ok" for cell in cells)], ["value", *cells[1:]]

    for lists, size in ((rows, 20_000), (equal_rows, 20_000), (long_lines, 100_000),
                        (long_cells, 100_000)):
        (seconds, memory), (more_seconds,
                            more_memory) = (cost(tmp_path, *lists(n * size)) for n in (1, 8))
        # A quadratic cost would grow 64 times.
        assert more_seconds < 24 * max(seconds, 0.02) and more_memory < 10 * memory, \
            f"{lists.__name__}: eight times the input"
