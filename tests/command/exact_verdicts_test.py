"""`check` where compaction, retries, seeks or several topics could explain too much, or too little.
"""

import json
import resource
import zlib

from support import run


def send(value, offset=None, record_key=None, outcome="ok", **fields):
    mop = {"f": "send", "key": "t/0", "value": value, "record_key": record_key}
    return [{"process": 1, "type": kind, "f": "send", "mops": [mop | more], **fields}
            for kind, more in (("invoke", {}), (outcome, {"offset": offset}))]


def records(log):
    """A letter for each offset; "-" for one without a record."""
    return [[offset, value] for offset, value in enumerate(log) if value != "-"]


def poll(log, process=2, start=None):
    mop = {"f": "poll", "records": {"t/0": records(log)}}
    return [{"process": process, "type": "ok", "f": "poll",
             "mops": [mop if start is None else mop | {"from": {"t/0": start}}]}]


def assign(seek):
    return [{"process": 2, "type": "ok", "f": "assign", "keys": ["t/0"], "seek": seek}]


def drain(log, start=0):
    return [{"process": "drain", "type": "ok", "f": "drain", "key": "t/0", "start": start,
             "hw": len(log), "records": records(log)}]


def gives(what, wanted, done):
    """wanted: the codes of the anomalies, or the verdict if there are none."""
    found = json.loads(done.stdout) if done.stdout else {"verdict": "asks", "anomalies": []}
    codes = " ".join(anomaly["code"] for anomaly in found["anomalies"])
    assert (codes or found["verdict"]) == wanted, f"{what}: {wanted}"


def history(what, wanted, ops, cut=None, **config):
    header = {"format": "brokersim-history/1",
              "config": {"acks": "all", "idempotent": False, **config}}
    gives(what, wanted,
          run("check", "-", "--json", input="\n".join(map(json.dumps, [header, *ops]))[:cut]))


def lists(tmp_path, what, wanted, sent, received, *options):
    """A blank ends a line."""
    for name, text in (("sent", sent), ("received", received)):
        (tmp_path / name).write_text(text.replace(" ", "\n"))
    gives(what, wanted,
          run("check", "--csv", tmp_path / "sent", tmp_path / "received", "--json", *options))


ABC = send("a", 0) + send("b", 1) + send("c", 2)
ELECTION = [{"process": "sim", "type": "info", "f": "leader", "node": 2}]


def test_compaction():
    unplaced = send("a", None, "k") + send("b", None, "k")
    deleted = send("a", 0, "k") + send(None, 1, "k")
    for what, wanted, ops in (
            ("a timeout replaces nothing", "LOST_ACKED",
             send("a", None, "k", "info") + send("b", 0, "k") + send("c", 1, "j") + drain("-c")),
            ("a send during the drain may", "PASS", unplaced[:3] + drain("-") + unplaced[3:]),
            ("the key is gone", "LOST_ACKED", unplaced + drain("")),
            ("the older value stays", "LOST_ACKED", unplaced + drain("a-")),
            ("the newer value stays", "PASS", unplaced + drain("-b")),
            ("a deletion is removed", "PASS", deleted + drain("--")),
            ("the deleted value stays", "LOST_ACKED", deleted + drain("a-")),
            ("the log has no gap for a later deletion", "LOST_ACKED",
             send(None, None, "k", "info") + send("a", 1, "k") + send("b", 2, "j") + drain("--b")),
            ("three keys need three records", "LOST_ACKED LOST_ACKED",
             [op for key in "ijk" for op in send("p", None, key)] + drain("p--")),
            ("two keys need two", "PASS",
             [op for key in "jjk" for op in send("p", None, key)] + drain("-pp")),
            ("the log ends before the deletion", "LOST_ACKED", deleted + drain("-"))):
        history(what, wanted, ops, compacted=True, idempotent=True)
    retried = send("a", None, "k", "info")
    history("a retry is the last record", "PASS",
            retried + send("b", 1, "k") + poll("aba") + drain("--a"), compacted=True)
    history("retention takes one copy and compaction the other", "PASS",
            retried + send("b", 2, "k") + poll("aab") + drain("--b", start=1), compacted=True)
    history("an election takes one copy and compaction the other", "PASS",
            send("a", 1, "k") + poll("a") + ELECTION + send("b", 1, "k") + drain("-b"),
            compacted=True, acks="1")
    history("an equal payload may have either key", "PASS",
            send("a", 0, "j") + send("p", None, "k", "info")
            + send("p", None, "j", "info") + drain("-p"), compacted=True)


def test_equal_payloads_in_a_compacted_log():
    def sends(pairs, outcome="ok"):
        return [op for key, value in pairs.split() for op in send(value, None, key, outcome)]

    for what, wanted, ops in (
            ("another payload replaces nothing", "LOST_ACKED",
             sends("jp jp kq kq") + drain("pp--")),
            ("each key has its payload", "PASS", sends("jp jp kq kq") + drain("-p-q")),
            ("only an older payload stays", "LOST_ACKED", sends("kp kp kq kq") + drain("-p--")),
            ("a timeout frees a record for the other key", "PASS",
             sends("jp kp") + sends("jq iq", "info") + drain("-pq"))):
        history(what, wanted, ops, compacted=True, idempotent=True)
    history("another key takes the offset of a legal loss", "PASS",
            send("p", 0, "j") + ELECTION + sends("kp", "info") + poll("p") + send("q", 1, "k")
            + drain("-q"), compacted=True, acks="1")


def test_equal_payloads_read_early():
    for offsets in ((0, 2), (None, None)):
        for attempts, wanted in ((1, "READ_BEFORE_SEND"), (2, "PASS")):
            history(f"two copies after {attempts} attempts, acknowledged at {offsets}", wanted,
                    send("p", offsets[0], attempts=attempts) + poll("pp")
                    + send("p", offsets[1], attempts=2) + drain("ppp"))
    history("the guess alone is no early read", "PASS",
            send("p") + poll("p") + send("p", outcome="info") + drain("pp"), idempotent=True)


def test_consumers():
    skips = poll("a") + poll("--c")
    history("retention removed nothing", "POLL_SKIP", ABC + skips + drain("abc"), retention=True)
    history("it removed the position", "PASS", ABC + skips + drain("--c", 2), retention=True)
    history("no rebalance moves it", "POLL_SKIP", ABC + assign(False) + poll("abc", 3) + skips)
    history("it begins late", "INCONCLUSIVE", ABC + poll("--c", start=2))
    history("it begins earlier", "LOST_ACKED POLL_SKIP", ABC + poll("--c", start=1))
    for seek, wanted in ((True, "PASS"), ("beginning", "PASS"), (False, "POLL_NONMONOTONIC")):
        history(f"seek {seek}", wanted, ABC + poll("abc") + assign(seek) + poll("abc"))


def test_failed_poll_hides_no_skip():
    failed = [poll("-b")[0] | {"type": "fail"}]
    history("no consumer got b", "POLL_SKIP", ABC + poll("a") + failed + poll("--c") + drain("abc"))


def said_of(ops):
    header = {"format": "brokersim-history/1", "config": {"acks": "all", "idempotent": True}}
    return run("check", "-", input="\n".join(map(json.dumps, [header, *ops]))).stdout


def test_sentences_are_true():
    assert "no client read that offset" in said_of(ABC + assign(True) + poll("-bc"))
    assert "foreign ids" not in said_of(send("a", 0) + send("b", outcome="info") + poll("ab"))


def of_group(process, f, kind="ok", **fields):
    return [{"process": process, "type": kind, "f": f, "group": "g", **fields}]


def assigned(member, generation, keys=("t/0",)):
    return [op for f, more in (("join", {}), ("assign", {"keys": keys}))
            for op in of_group(member, f, generation=generation, member=member, **more)]


def test_commits_without_a_generation():
    a_joins, b_joins = (of_group(member, "join", "invoke") for member in "ab")
    commit = [op for kind in ("invoke", "ok")
              for op in of_group("a", "commit", kind, offsets={"t/0": 0})]
    first = a_joins + assigned("a", 2)
    for what, wanted, ops in (
            ("the group may have begun again", "PASS", first + b_joins + assigned("b", 2)),
            ("the first member is still there", "TWO_OWNERS",
             first + b_joins + assigned("b", 2) + commit),
            ("its key has moved", "ZOMBIE_COMMIT", first + b_joins + assigned("b", 3) + commit),
            ("its key has stayed", "PASS", first + b_joins + assigned("b", 3, ()) + commit),
            ("it has joined again", "PASS", first + b_joins + assigned("b", 3) + a_joins + commit),
            ("the group is empty", "PASS",
             first + b_joins + assigned("b", 3) + of_group("b", "leave") + commit)):
        history(what, wanted, ABC + ops + drain("abc"))


def test_final_read_is_cut_off():
    history("it may show a loss", "INCONCLUSIVE", ABC + poll("abc") + drain("a"), cut=-3)
    history("a later line does not", "PASS", ABC + drain("abc") + send("d")[:1], cut=-3)


def test_compressed_data_ends_early(tmp_path):
    """Unlike a cut line, it may hide all operations of a partition."""
    def check(what, wanted, ops, flush):
        header = {"format": "brokersim-history/1", "config": {"acks": "all", "idempotent": False}}
        text = "".join(json.dumps(line) + "\n" for line in [header, *ops])
        packer = zlib.compressobj(wbits=31)
        (tmp_path / "history.gz").write_bytes(packer.compress(text.encode()) + packer.flush(flush))
        gives(what, wanted, run("check", tmp_path / "history.gz", "--json"))

    check("a whole file", "PASS", ABC + drain("abc"), zlib.Z_FINISH)
    check("a cut file", "INCONCLUSIVE", ABC + drain("abc"), zlib.Z_SYNC_FLUSH)
    check("a loss before the cut", "LOST_ACKED", ABC + drain("ab"), zlib.Z_SYNC_FLUSH)


def test_equal_payloads():
    timeout = send("p", outcome="info")
    history("sent again", "PASS", timeout + send("x", 2) + send("p", 3) + drain("ppxp"))
    history("the last is retried", "PASS", send("p", 0) + send("x", 1) + timeout + drain("pxpp"))
    for attempts, wanted in ((2, "PASS"), (1, "DUPLICATE")):
        history(f"{attempts} attempts", wanted, send("p", outcome="info", attempts=attempts)
                + send("p", 2, attempts=1) + drain("ppp"))
    for offset in (0, None):
        history(f"the first is lost legally, at {offset}", "PASS",
                send("p", offset) + ELECTION + send("p", offset) + drain("p"), acks="1")
    history("a copy makes up for no record that was read", "READ_THEN_LOST",
            send("p") + poll("p") + send("p") + drain("-pp"))
    history("a copy after all acknowledgements", "DUPLICATE",
            send("p", 0) + send("p", 1) + send("x", 2) + drain("ppxp"))


def test_equal_payloads_answered_out_of_order():
    invoke, failure = send("p", outcome="fail")
    sends = [invoke, *send("x", 1, process=3), invoke]

    def answers(*offsets):
        return [send("p", offset)[1] for offset in offsets]

    history("the second is answered first", "PASS", sends + answers(2, 0) + drain("pxp"))
    history("it fails first", "PASS", [*sends, failure, *answers(0), *drain("px")])
    history("a loss still shows", "LOST_ACKED", sends + answers(2, 0) + drain("px"))
    for offsets in ((0, 1), (1, 0)):
        history(f"no pairing explains {offsets}", "REALTIME_REORDER",
                [invoke, *send("x", 2, process=3), invoke, *answers(*offsets), *drain("ppx")])
    timeout = send("p", outcome="info")[1]
    for later, log in ((answers(1, 0), "pp"), ([failure, *answers(0)], "p"),
                       ([timeout, *answers(0)], "p"), ([*answers(1), timeout], "pp")):
        history("the first is read at once", "PASS",
                [invoke, *poll("p"), invoke, *later, *drain(log)], idempotent=True)
    history("the unacknowledged record is another producer's", "PASS",
            [*send("p", outcome="info", process=3), invoke, *poll("pp"), invoke, timeout,
             *answers(1), *drain("pp")], idempotent=True)
    history("another payload of the producer lies between", "PASS",
            [invoke, *send("x", 0), invoke, failure, *answers(1), *drain("xp")], idempotent=True)
    history("the order of later sends counts", "REALTIME_REORDER",
            sends + answers(2, 0) + send("y", 4) + send("p", 3) + drain("pxppy"))


def test_lists_with_reused_offsets(tmp_path):
    reused = "partition,offset,value 0,0,ma 0,1,mb 0,1,mc"
    named = [f"--{name}-columns=partition,offset,value" for name in ("sent", "received")]
    twice = reused + " 0,0,md"
    lists(tmp_path, "they may be of two topics", "asks", twice, twice)
    lists(tmp_path, "the columns are named", "INCONSISTENT_OFFSET", reused, reused, named[0])
    in_topic = "topic," + reused.replace(" ", " t,")
    lists(tmp_path, "the topic is named", "INCONSISTENT_OFFSET", in_topic, in_topic)
    for wanted, options in (("asks", ()),
                            ("ACK_OFFSET_MISMATCH ACK_OFFSET_MISMATCH", ["--as-written"])):
        lists(tmp_path, "no offset agrees", wanted, "0,0,ma 0,1,mb", "0,5,ma 0,6,mb",
              "--idempotent", *named, *options)
    lists(tmp_path, "offsets of two partitions are answers", "PASS", "value,offset ma,0 mc,-1 mb,0",
          "partition,offset,value 0,0,ma 1,0,mb", "--complete")


def test_lists_with_several_places(tmp_path):
    sent = "topic,value,answer t,ma,timeout u,ma,ok t,mb,ok u,mb,ok"
    for received in ("topic,value t,ma t,mb u,mb",
                     "topic,partition,offset,value t,0,0,ma t,0,1,mb u,0,0,mb"):
        lists(tmp_path, "one id in two topics", "LOST_ACKED", sent, received, "--complete")
    lists(tmp_path, "acknowledged messages take the records", "PASS",
          "value,answer ping,timeout ping,ok ping,ok mx,ok",
          "partition,offset,value 0,0,ping 1,0,ping 1,1,mx", "--complete")
    lists(tmp_path, "an exact match keeps its topic", "PASS",
          "topic,offset,answer,value t,,timeout,ma u,0,ok,mb u,1,ok,ma",
          "partition,offset,value 0,0,ma 0,0,mb 0,1,ma", "--complete")
    for received in ("partition,offset,value 0,1,mb 1,0,mc", "topic,value t,mb u,mc"):
        lists(tmp_path, "compaction in an unknown place", "PASS", "value ma mb mc", received,
              "--complete", "--compacted")


def test_unknown_offsets():
    for offset in (-1, -1001):
        for value in ("b", "\u00e4"):  # lines with escapes have another reader
            sends = send("a", offset) + send(value, offset)
            history(f"stored at {offset}", "PASS", sends + drain("a" + value))
            history(f"missing at {offset}", "LOST_ACKED", sends + drain("a"))


def test_other_unknown_numbers():
    for last in ("b", "\u00e4"):
        read = poll("-" + last, start=-1)
        read[0]["mops"][0]["hw"] = {"t/0": -1001}
        history("hw and from", "PASS", send("a", 0) + send(last, 1) + read + drain("a" + last))
        history("pid", "PASS", send("a", 0, pid=-1, seq=5)
                + send(last, 1, pid=-1, seq=0, process=3) + drain("a" + last))
    history("the start of a drain", "asks", ABC + drain("-bc", start=-1001), retention=True)


def test_drains_that_prove_nothing():
    history("before all sends", "INCONCLUSIVE", drain("a") + ABC)
    late = ABC[:2] + drain("a") + ABC[2:]
    history("before some sends", "PASS", late)
    history("in a file without order", "INCONCLUSIVE", late, realtime=False)
    history("above all sends", "INCONCLUSIVE", ABC + drain("---", start=3))
    history("after retention", "PASS", ABC + drain("---", start=3), retention=True)


def unplaced(line, key="t/-1"):
    return line | {"mops": [line["mops"][0] | {"key": key}]}


def several(kind, values, partition=0, base=None):
    return {"process": 1, "type": kind, "f": "send", "mops": [
        {"f": "send", "key": f"t/{partition}", "value": value,
         "offset": None if base is None else base + i} for i, value in enumerate(values)]}


def test_asynchronous_producers():
    (a, a_done), (b, b_done) = send("a", 0), send("b", 1)
    for log, wanted in ("a", "PASS"), ("aa", "DUPLICATE"):
        history("a callback thread", wanted, [a, a_done | {"process": "io"}, *drain(log)],
                idempotent=True)
    history("a partitioner", "PASS",
            [unplaced(a), *poll("a"), unplaced(b), a_done, b_done, *drain("ab")])
    for outcome, log, wanted in (("info", "ab", "PASS"), ("info", "a", "PASS"),
                                 ("info", "abb", "DUPLICATE"), ("ok", "a", "asks"),
                                 ("fail", "ab", "ABORTED_READ")):
        history(f"{outcome} without a partition, log {log}", wanted,
                [a, a_done, *map(unplaced, send("b", outcome=outcome)), *drain(log)],
                idempotent=True)


def test_asynchronous_producers_of_two_partitions():
    def drains(first, second):
        return [*drain(first), drain(second)[0] | {"key": "t/1"}]

    a, a_done = send("a", 0)
    callback = a_done | {"process": "io"}
    history("only the invocation has the partition", "LOST_ACKED WRONG_PARTITION",
            [a, unplaced(a_done), *drains("", "a")])
    history("a callback for the later of two equal messages", "PASS",
            [unplaced(a, "t/1") | {"process": 3}, a, callback, *drains("a", "a")])
    history("the sender completes a failure itself", "DUPLICATE",
            [a, *send("b", outcome="fail"), callback, *drain("aa")], idempotent=True)
    history("a callback with a send of its own", "asks",
            [a, callback, send("b", 1, process="io")[1], *drain("aba")], idempotent=True)
    history("the unknown attempt explains a record, not the failed one", "PASS",
            [*map(unplaced, send("b", outcome="fail") + send("b", outcome="info")), a, a_done,
             *drains("a", "b")], idempotent=True)
    history("retries explain the other partition", "PASS",
            [a, a_done, unplaced(a), *drains("aa", "a")])
    history("equal payloads match in the order of time", "PASS",
            [unplaced(a), callback, unplaced(a), several("info", "a", -1) | {"process": "io"},
             *drains("a", "a")])
    overtaken = [unplaced(a), *send("b", 1), unplaced(a), several("ok", "a", 1, 0), a_done]
    for log, wanted in ("a", "PASS"), ("", "LOST_ACKED"), ("aa", "DUPLICATE"):
        history("one partition answers first", wanted, overtaken + drains("ab", log),
                idempotent=True)
    history("a callback for a part of a send", "asks",
            [several("invoke", "ab"), callback, *drain("aab")])
    history("a batch without a partition", "TORN_BATCH",
            [a, a_done, several("invoke", "bc", -1) | {"batch": True}, *drains("a", "b")])
    history("overlapping sends with equal payloads", "PASS",
            [*(several("invoke", values, -1) for values in ("ba", "aa", "ab")),
             several("ok", "ab", 1, 2), several("ok", "ba", 0, 0), *drains("ba", "aaab")])


def test_retry_beside_an_equal_unknown_message():
    for log in "abab", "aabab":
        history(log, "PASS", [*send("a", outcome="info"), several("invoke", "ab"),
                              several("ok", "ab", 0, len(log) - 2), *drain(log)])
    history("the retry of another producer", "PASS",
            [several("invoke", "ba"), *send("a", 1, process=3), several("ok", "ba", 0, 2),
             *drain("aaba")])
    history("the order of later messages still counts", "REALTIME_REORDER",
            send("a", outcome="info") + send("a", 1) + send("a", 3) + send("b", 2) + drain("aaba"))


def test_lists_of_real_clients(tmp_path):
    received = "value,partition,offset ma,0,100 mc,0,101"
    for row, wanted in (("-1,<nil>", "LOST_ACKED"), ("0,timeout", "PASS"),
                        ("0,circuit-breaker-is-open", "asks")):
        lists(tmp_path, row,
              wanted, f"value,partition,offset,err ma,0,100,<nil> mb,0,{row} mc,0,101,<nil>",
              received, "--complete")
    lists(tmp_path, "librdkafka's status", "asks", "value,status ma,2 mb,2 mc,0", "value ma mc",
          "--complete")
    for sent, wanted in (("ma,0,2 mb,1,2 mc,-1,0", "asks"), ("ma,0,timeout mb,1,ok", "PASS")):
        lists(tmp_path, sent, wanted, f"value,offset,status {sent}", "value mb", "--complete")


def test_out_of_memory():
    header = {"format": "brokersim-history/1", "config": {"acks": "all", "idempotent": False}}
    done = run("check", "-", input=json.dumps(header) + '\n{"x":"' + "x" * 2**27,
               preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_DATA, (2**27, 2**27)))
    assert done.returncode == 75, "the machine is to blame, not the file"


def test_control_bytes():
    header = {"format": "brokersim-history/1", "config": {"acks": "all", "idempotent": False}}
    ops = [header, *send("a\0\n\x1b", 0), *drain("")]
    done = run("check", "-", input="\n".join(map(json.dumps, ops)))
    assert "a<U+0000><U+000A><U+001B> was" in done.stdout, "the report escapes them"
