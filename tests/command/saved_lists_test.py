"""`check --csv` with lists as spreadsheets, scripts and people save them: each is read alike, or
refused with its cause.
"""

import json
import lzma
import subprocess

import pytest

from environment import BROKERSIM

LOST = "order 31"
HEADING = "value,partition,offset,answer"


def lists():
    """60 messages in two partitions: one was not acknowledged, and LOST is not in the log."""
    sent, received, ends = [], ["partition,offset,value"], [0, 0]
    for number in range(60):
        value, partition = f"order {number}", number % 2
        if number == 20:
            sent.append(f"{value},{partition},,timeout")
            continue
        sent.append(f"{value},{partition},{ends[partition]},ok")
        if value != LOST:
            received.append(f"{partition},{ends[partition]},{value}")
        ends[partition] += 1
    return sent, received


class TestSavedLists:
    @pytest.fixture(autouse=True)
    def set_up(self, tmp_path):
        self.folder = tmp_path
        self.sent, self.received = lists()

    def check(self, sent, received=None, flags=("--json",)):
        paths = []
        for name, lines in (("sent.csv", sent), ("received.csv", received or self.received)):
            paths.append(self.folder / name)
            whole = lines if isinstance(lines, bytes) else "".join(f"{x}\n" for x in lines).encode()
            paths[-1].write_bytes(whole)
        return subprocess.run([BROKERSIM, "check", "--csv", *paths, *flags], timeout=60,
                              capture_output=True, check=False)

    def expect_alike(self, name, sent, received=None, flags=()):
        """The lost message is found, and nothing else."""
        done = self.check(sent, received, ("--json", *flags))
        print("case:", name)
        assert done.returncode == 1, done.stderr
        found = json.loads(done.stdout)
        assert [(one["code"], one["value"]) for one in found["anomalies"]] == [("LOST_ACKED", LOST)]
        assert found["accounting"]["sends"] == 60
        assert found["accounting"]["acked"] == 59

    def expect_refused(self, name, words, sent, received=None):
        done = self.check(sent, received)
        print("case:", name)
        assert (done.returncode, done.stdout) == (125, b""), done.stderr
        for word in words:
            assert word in done.stderr.decode()

    def changed(self, row, old, new):
        """The first list with one row in another form."""
        rows = [HEADING, *self.sent]
        assert old in rows[row]
        return [*rows[:row], rows[row].replace(old, new), *rows[row + 1:]]

    def test_above_and_below_the_table(self):
        table = [HEADING, *self.sent]
        for name, rows in {
                "plain": table,
                "a title": ["Night run,,,", ",,,", *table],
                "export details": ["# Exported: 2026-12-21", "# Source: staging", *table],
                "names of groups": ["Message,Place,,", *table],
                "Excel's separator": ["sep=,", *table],
                "a code fence": ["```csv", *table, "```"],
                "sums": [*table, "Total,30,841,"],
                "empty cells at the end": [*table, ",,,", ",,,"]}.items():
            self.expect_alike(name, rows)
        top = ["Topic orders,,", ",,"]
        self.expect_alike("a title above what was received", table, top + self.received)

    def test_numbers(self):
        """Pandas prints whole numbers as 12.0 if one of their column is missing."""
        for name, form in {"12.0": "{}.0", "exponent": "{:.0E}", "full width": "{}"}.items():
            rows = [HEADING]
            for line in self.sent:
                value, partition, offset, answer = line.split(",")
                partition = (chr(0xff10 + int(partition)) if name == "full width"
                             else form.format(int(partition)))
                rows.append(f"{value},{partition},{offset and offset + '.0'},{answer}")
            self.expect_alike(name, rows)
        for missing in ("NaN", "n/a", "NULL", "#N/A", "infinity"):
            self.expect_alike(missing, self.changed(1, ",0,0,", f",{missing},0,"))

    def test_answers(self):
        for answer in ("OK", "ok.", " ok ", "ｏｋ", "Success"):
            self.expect_alike(answer, self.changed(1, "ok", answer))
        german = [line.replace(",ok", ",gespeichert") for line in self.sent]
        self.expect_alike("words of another language, with offsets", [HEADING, *german])

    def test_what_an_answer_means(self):
        """The lost message is found under every way to write success, and a failure stays one."""
        for heading, good, bad in (("status", "200", "503"), ("status", "200 OK", "504 Timeout"),
                                   ("acked", "1", "0"), ("error", "", "timeout"),
                                   ("error", "None", "timeout"), ("ack", "offset", "")):
            rows = [f"value,{heading}"]
            for line in self.sent:
                value, _, offset, answer = line.split(",")
                good_cell = offset if good == "offset" else good
                rows.append(f"{value},{good_cell if answer == 'ok' else bad}")
            self.expect_alike(f"{heading}: {good or 'empty'}, {bad or 'empty'}", rows,
                              flags=("--complete",))
        unknown = self.check([f"m{i},recibido" for i in range(60)], [f"m{i}" for i in range(59)],
                             ("--complete", "--sent-columns", "value,answer"))
        assert unknown.returncode == 125
        assert b"answer=recibido" in unknown.stderr

    def test_line_ends_in_a_cell(self):
        sent = self.changed(1, "order 0", '"order 0\nof ""Ann"""')
        received = [line.replace(",order 0", ',"order 0\nof ""Ann"""')
                    if line.endswith(",order 0") else line for line in self.received]
        self.expect_alike("a line end in a payload", sent, received)
        quotes = [f'"{i}' for i in range(60)]  # payloads that begin with a quote
        done = self.check(quotes, quotes, ())
        assert b"60 different messages" in done.stdout

    def test_changed_messages(self):
        """Programs change messages; a cluster does not. It would look like a loss."""
        for name, new, words in (
                ("a no-break space", "order\u00a00", ["order<U+00A0>0", '"order 0" was received']),
                ("letter case", "Order 0", ['"Order 0" was sent']),
                ("zeros", "order 0.0", ["zeros"])):
            self.expect_refused(name, words, self.changed(1, "order 0", new))
        floats = [f"{i}.0" for i in range(100, 160)]
        self.expect_refused("all numbers", ["only similar"], floats, list(range(100, 160)))
        rounded = ["1.23457E+11"] * 60
        self.expect_refused("a spreadsheet that rounds", ["1.23457E+11", "rounded"],
                            rounded, list(range(123456789000, 123456789060)))
        accents = [f"Müller {i}" for i in range(60)]
        self.expect_refused("a code page", ["code page"],
                            "\n".join([*accents[:30], "x"]).encode("cp1252"), [*accents, "x"])

    def test_as_written(self):
        """A flipped bit in a cluster looks like a program that changed a letter."""
        sent = self.changed(1, "order 0", "Order 0")
        self.expect_refused("without the word of the user", ["add --as-written"], sent)
        done = self.check(sent, self.received, ("--as-written", "--json"))
        assert done.returncode == 1, done.stderr
        found = [(one["code"], one.get("value")) for one in json.loads(done.stdout)["anomalies"]]
        assert ("PHANTOM", "order 0") in found

    def test_offsets_that_agree_more_often_than_messages(self):
        """A cluster that loses, doubles and changes messages still numbers them."""
        sent = ["value,answer", *(f"m{i},ok" for i in range(60))]
        received = [f"0 {i} m{i // 2}" for i in range(60)]  # half is lost, half is stored twice
        done = self.check(sent, received, ("--json", "--complete", "--idempotent"))
        found = [one["code"] for one in json.loads(done.stdout)["anomalies"]]
        assert [found.count(code) for code in ("LOST_ACKED", "DUPLICATE")] == [30, 30]

    def test_messages_that_are_numbers(self):
        """Offsets of an incident agree with the messages better than the messages do."""
        sent = ["value,answer", *(f"{i},ok" for i in range(100))]
        received = [f"0 {i} {min(2 * i, i + 50)}" for i in range(100)]
        for columns in (), ("--received-columns", "partition,offset,value"):
            done = self.check(sent, received, ("--json", "--complete", *columns))
            assert done.returncode == 1
            assert json.loads(done.stdout)["accounting"]["lost"] == 50
        self.expect_refused("either column may have them", ["--received-columns"], sent,
                            [line[2:] for line in received])
        clean = self.check(sent, [f"0 {i} {i}" for i in range(100)])
        assert clean.returncode == 0, clean.stderr

    def test_binary_messages(self):
        """Payloads need not be text; JSON is."""
        sent = b"".join(b"m%d\xff\xfe\n" % i for i in range(60))
        done = self.check(sent, sent[:-6], ("--json", "--complete"))
        found = json.loads(done.stdout.decode())  # fails if it is not UTF-8
        assert [one["value"] for one in found["anomalies"]] == ["m59\ufffd\ufffd"]

    def test_other_compressions_and_unmarked_utf_16(self):
        text = "".join(f"m{i}\n" for i in range(60))
        for saved in (lzma.compress(text.encode()), text.encode("utf-16-le")):
            self.expect_refused(saved[:4], ["NUL bytes", "unpack it"], saved, saved)
        named = ("--sent-format", "lines", "--received-format", "lines", "--complete")
        assert self.check(b"\0a\n\0b\n", b"\0a\n\0b\n", named).returncode == 0

    def answered(self, heading, good, bad, flags=("--complete",)):
        """The lists with other words for "ok" and "timeout", and without offsets."""
        rows = [f"value,{heading}" if heading else "value,answer"]
        for line in self.sent:
            value, _, _, answer = line.split(",")
            rows.append(f"{value},{good if answer == 'ok' else bad}")
        return self.check(rows, self.received, ("--json", *flags))

    def test_success_words(self):
        """Each is a success beside errors, and a loss shows."""
        for good in ("confirmed", "committed", "written", "completed", "accepted", "published",
                     "y", "t", "ja", "VRAI", "no error", "ErrorCode.None", "ok 12ms", "200 OK",
                     "\u2713", "\u2714\ufe0f", "'ok'", "\u201cok\u201d", "NO_ERROR", "b'ok'"):
            done = self.answered("status", good, "timeout")
            print("case:", good)
            assert done.returncode == 1, done.stderr
            found = json.loads(done.stdout)
            assert [one["value"] for one in found["anomalies"]] == [LOST]
            assert found["accounting"]["acked"] == 59

    def test_error_words(self):
        for bad in ("NOT_LEADER_OR_FOLLOWER", "NotEnoughReplicasException", "refused", "-1",
                    "Local: Message timed out", "ack timeout", "not acked", "Broker: Not leader "
                    "for partition", "ECONNREFUSED", "message too large", "503 Unavailable",
                    "KafkaTimeoutError: Batch containing 1 record(s) expired", "unknown"):
            done = self.answered("status", "ok", bad)
            print("case:", bad)
            assert done.returncode == 1, done.stderr
            assert json.loads(done.stdout)["accounting"]["acked"] == 59

    def test_headings_of_errors(self):
        """They turn booleans round."""
        for heading in ("error", "err", "exception", "failed", "timeout"):
            for good, bad in (("false", "true"), ("0", "1"), ("no", "yes"), ("", "x timeout")):
                done = self.answered(heading, good, bad)
                print("case:", heading, good)
                assert done.returncode == 1, done.stderr
                assert json.loads(done.stdout)["accounting"]["acked"] == 59

    def test_unknown_answers(self):
        """`check` names the cell, the column and the option, which then decides."""
        for heading, good, bad in (("status", "gotowe", "timeout"), ("status", "1", "timeout"),
                                   ("status", "1", "0"), ("status", "ok", "queued"),
                                   ("status", "acked", "sent"), ("status", "ok", "ok after error")):
            done = self.answered(heading, good, bad)
            unknown = good if done.stderr.decode().count(f'"{good}" in line') else bad
            print("case:", good, bad)
            assert (done.returncode, done.stdout) == (125, b"")
            for word in (f'"{unknown}" in line', f"answer:{heading}={unknown}"):
                assert word in done.stderr.decode()
            told = self.answered(heading, good, bad, (
                "--complete", "--sent-columns", f"value,answer={good}"))
            assert told.returncode == 1, told.stderr
            assert json.loads(told.stdout)["accounting"]["acked"] == 59

    def test_other_columns(self):
        """Levels, latencies and times beside the messages."""
        sent = [f"m{i}" for i in range(6)]
        for heading, good, bad, code in (
                ("message,latency", "1", "5", 125), ("message,acked_at", "12:00:01", "", 125),
                ("message,acked", "2026-12-22 12:00:01", "", 125),
                ("message,level", "INFO", "", 125),
                ("message,retried,answer", "false,ok", "true,timeout", 0)):
            rows = [heading, *(f"{x},{bad if x == 'm5' else good}" for x in sent)]
            print("case:", heading)
            done = self.check(rows, sent[:5], ("--complete",))
            assert done.returncode == code, done.stdout + done.stderr

    def test_answers_that_options_cannot_have(self):
        done = self.answered("status", '"it\'s in, n=1"', "timeout")
        option = "value,answer=its in n1"
        assert "answer:status=its in n1'" in done.stderr.decode()
        told = self.answered("status", '"it\'s in, n=1"', "timeout",
                             ("--complete", "--sent-columns", option))
        assert told.returncode == 1, told.stderr
        assert json.loads(told.stdout)["accounting"]["acked"] == 59

    def test_none_beside_ok(self):
        """It may mean no error or no answer, so a missing message with it proves nothing."""
        sent = ["message,answer", "m1,ok", "m2,ok", "m3,None", "m4,ok"]
        done = self.check(sent, ["0 0 m1", "0 1 m2", "0 3 m4"], ())
        assert done.returncode == 125, done.stdout
        assert b'"None" in line 4' in done.stderr
        assert self.check(sent, [f"0 {i} m{i + 1}" for i in range(4)]).returncode == 0

    def test_records_of_programs(self):
        """JSON in any layout, Python's literals, frames of databases, and a program's log."""
        sent = [dict(zip(HEADING.split(","), line.split(","))) for line in self.sent]
        received = [dict(zip(("partition", "offset", "value"), line.split(",")))
                    for line in self.received[1:]]
        for one in received:
            one["offset"] = int(one["offset"])

        def framed(rows):
            line = "+-----------+--------+----------+"
            cells = [f"| {' | '.join(map(str, row))} |" for row in rows]
            return [line, cells[0], line, *cells[1:], line,
                    f"{len(rows) - 1} rows in set (0.00 sec)"]

        def table(rows):
            return [tuple(rows[0]), *(tuple(row.values()) for row in rows)]

        forms = {
            "an array": lambda rows: [json.dumps(rows)],
            "an array by line": lambda rows: ["[", *(json.dumps(row) + "," for row in rows[:-1]),
                                              json.dumps(rows[-1]), "]"],
            "indented": lambda rows: [json.dumps(rows, indent=2)],
            "indented objects": lambda rows: [json.dumps(row, indent=2) for row in rows],
            "tuples": lambda rows: [str(tuple(row.values())) for row in rows],
            "a list of tuples": lambda rows: [str([tuple(row.values()) for row in rows])],
            "dicts": lambda rows: [str(row) for row in rows],
            "a table of MySQL": lambda rows: framed(table(rows)),
            "single quotes": lambda rows: [",".join(f"'{x}'" for x in row) for row in table(rows)],
            "typographic quotes": lambda rows: [",".join(f"\u201c{x}\u201d" for x in row)
                                                for row in table(rows)],
            "records of kafka-python": lambda rows: [
                f"ConsumerRecord(topic='t', {', '.join(f'{k}={v!r}' for k, v in row.items())})"
                for row in rows],
        }
        formats = ["json"] * 4 + ["python"] * 3 + ["table"] + ["quoted:csv"] * 2 + ["python"]
        for (name, form), kind in zip(forms.items(), formats, strict=True):
            columns = [f"--sent-columns={HEADING}", "--received-columns=partition,offset,value"]
            columns = columns if "tuples" in name else ["--json"] * 2
            self.expect_alike(name, form(sent), flags=[f"--sent-format={kind}", columns[0]])
            self.expect_alike(f"received: {name}", [HEADING, *self.sent], form(received),
                              [f"--received-format={kind}", columns[1]])
        values = [f"m{i}" for i in range(6)]
        for lines in ([json.dumps(values)], [json.dumps(values, indent=1)], [str(values)]):
            done = self.check(values, lines, ["--received-format=python"])
            assert done.returncode == 0, (lines, done.stdout, done.stderr)
        log = [f"2026-12-22 03:16:00 INFO sent {one['value'].replace(' ', '-')} "
               f"partition={one['partition']} " + (f"offset={one['offset']} " if one["offset"]
                                                   else "") + one["answer"] for one in sent]
        read = [f"2026-12-22 03:17:00 INFO received {one['value'].replace(' ', '-')} "
                f"partition={one['partition']} offset={one['offset']}" for one in received]
        done = self.check(log, read, (
            "--json", r"--sent-format=regex:sent (?P<value>\S+) partition=(?P<partition>\d+) "
            r"(?:offset=(?P<offset>\d+) )?(?P<answer>\w+)",
            r"--received-format=regex:received (?P<value>\S+) partition=(?P<partition>\d+) "
            r"offset=(?P<offset>\d+)"))
        assert done.returncode == 1, done.stderr
        assert [one["value"] for one in json.loads(done.stdout)["anomalies"]] == ["order-31"]

    def test_headings(self):
        table = [HEADING, *self.sent]
        twice = [*self.received[:20], self.received[0], *self.received[20:]]
        self.expect_alike("two files joined", [*table[:9], HEADING, *table[9:]], twice)
        self.expect_refused("two files with other columns", ["line 60", '"value"', "no offset"],
                            table, [*self.received, "offset,value,partition", "70,x,0"])
        french = ["Message envoy\u00e9,Partition,Offset,R\u00e9ponse", *self.sent]
        self.expect_alike("French", french, ["Partition,Offset,Message re\u00e7u",
                                             *self.received[1:]])
        self.expect_refused("unknown words above numbers", ["--received-columns"], table,
                            ["p,wo,was", *self.received[1:]])
        for lists_ in ((["order id", "m1", "m2", "m3"], ["m1", "m2", "m3"]),
                       (["m1", "m2", "m3"], ["order id", "m1", "m2", "m3"])):
            self.expect_refused("an unknown heading", ['"order id"', "heading", "--as-written"],
                                *lists_)
            done = self.check(*lists_, ("--as-written", "--complete"))
            assert done.returncode == 1

    def test_sums(self):
        sent = ["message,answer", "m1,ok", "m2,ok", "m3,ok"]
        received = ["partition,offset,message", "0,0,m1", "0,1,m2", "0,2,m3"]
        assert self.check(sent, [*received, ",,3"]).returncode == 0
        assert self.check(sent, [*received, "Total,,3"]).returncode == 0
        self.expect_refused("a number without a place", ['"7"', "last line"], sent,
                            [*received, ",,7"])
        self.expect_refused("a sum below whole lines", ['"3 messages"', "sum"], sent,
                            ["m1", "m2", "m3", "3 messages"])

    def test_lines_that_are_no_messages(self):
        sent = ["value,answer", *(f"m{i},ok" for i in range(6))]
        values = [f"m{i}" for i in range(6)]
        for word, received in (
                ("dtype", [*values, "dtype: object"]), ("done", [*values, "done"]),
                ("no message in common", [",".join(values)]),
                ("no message in common",
                 [f"- offset: {i}\n  message: m{i}" for i in range(6)])):
            self.expect_refused(word, [word], sent, received)

    def test_columns_that_may_be_answers(self):
        """A list without headings whose second column has a few words, or 0 and 1."""
        received = [f"m{i}" for i in range(5)]
        for good, bad in (("fine", "bad"), ("0", "1"), ("x", "")):
            sent = [f"m{i},{bad if i == 5 else good}" for i in range(6)]
            done = self.check(sent, received, ("--complete",))
            print("case:", good, bad)
            assert done.returncode == 125, done.stdout
            assert b"--sent-columns" in done.stderr
            told = ("--complete", "--sent-columns", f"value,answer={good}")
            assert self.check(sent, received, told).returncode == 0
            assert self.check(sent, received[1:], told).returncode == 1
        statuses = ["value,status", *(f"m{i},{500 if i == 5 else 204}" for i in range(6))]
        assert self.check(statuses, received, ("--complete",)).returncode == 0
        assert self.check(statuses, received[1:], ("--complete",)).returncode == 1

    def test_thousands(self):
        for mark in (".", ",", "'", " ", "\u00a0", "\u202f", "\u2019"):
            def grouped(line, column, mark=mark):
                cells = line.split(",")
                if cells[column]:
                    cells[column] = f"{int(cells[column]) + 990:,}".replace(",", mark)
                return ";".join(f'"{cell}"' for cell in cells)
            sent = [HEADING.replace(",", ";"), *(grouped(line, 2) for line in self.sent)]
            received = ["partition;offset;value", *(grouped(x, 1) for x in self.received[1:])]
            self.expect_alike(f"thousands with {mark!r}", sent, received)
            plain = [self.received[0], *(f"{p},{int(o) + 990},{v}" for p, o, v in
                                         (line.split(",") for line in self.received[1:]))]
            self.expect_alike(f"only in one list, with {mark!r}", sent, plain)
        self.expect_refused("no offset", ['"12a"', "column 3", "first list"],
                            self.changed(1, ",0,0,", ",0,12a,"))
        split = [line.replace(",0,order 0", ",1,000,order 0") for line in self.received]
        self.expect_refused("a comma that separates", ["line 2"], [HEADING, *self.sent],
                            split)

    def test_order_of_the_lists(self):
        self.expect_refused("swapped", ["the second list has answers", "comes first"],
                            self.received, [HEADING, *self.sent])

    def test_index_of_pandas(self):
        indexed = [f"{i},{line}" for i, line in enumerate(self.received[1:])]
        self.expect_alike("without headings", [HEADING, *self.sent], indexed,
                          ["--received-columns=-,partition,offset,value"])
        self.expect_alike("with headings", [HEADING, *self.sent],
                          ["," + self.received[0], *indexed])

    def test_tabs_and_blanks_at_the_end(self):
        sent = ["message,answer", "m1\t,ok", "m2\t,ok", "m3\t,ok"]
        done = self.check(sent, ["offset,message", "0,m1\t", "1,m2\t", "2,m3\t"])
        assert done.returncode == 0, done.stdout

    def test_table_of_psql(self):
        heading, *rows = (line.replace(",", " | ") for line in self.received)
        self.expect_alike("a border below the heading", [HEADING, *self.sent],
                          [heading, "----------+--------+------", *rows, f"({len(rows)} rows)"])

    def test_spreadsheets(self):
        """They make dates of messages, and keep 15 digits."""
        self.expect_refused("dates", ["01. Mrz", "date"],
                            ["value,answer", "3-1,ok", "3-2,ok", "40-1,ok"],
                            ["value", "01. Mrz", "02. Mrz", "40-1"])
        self.expect_refused("names", ["1-Mar", "date"], ["value", "MARCH1", "TP53"],
                            ["value", "1-Mar", "TP53"])
        self.expect_refused("15 digits", ["1234567890123456", "1234567890123450"],
                            ["value,answer", "1234567890123456,ok", "1234567890123470,ok"],
                            ["value", "1234567890123450", "1234567890123470"])

    def test_nothing_there(self):
        for name, sent in (("an empty file", []), ("only headings", [HEADING])):
            self.expect_refused(name, ["the first list has no messages"], sent)
        done = self.check([HEADING, *self.sent], ["partition,offset,value"], ("--complete",))
        assert b"LOST_ACKED 59" in done.stdout
        assert b"the second list has no messages" in done.stderr
