"""Prints sim/drills/foreign_frames.inc: one request and one response of each version that the
broker offers, as kafka-python 2.3 writes them. sim/drills/frames.cpp has the same values."""

import importlib
import pathlib
import pkgutil
import re
import textwrap

import kafka.protocol
from kafka.protocol import api, types

ROOT = pathlib.Path(__file__).resolve().parents[2]
CORRELATION_ID = 7

# Each value, with the names of the fields that get it.
FIELDS = {
    1: "required_acks isolation_level coordinator_type",
    2: "resource_type",
    5: "config_source",
    6: "error_code",
    11: "throttle_time_ms",
    12: "partition partitions partition_id partition_index",
    13: "timeout timeout_ms max_wait_time transaction_timeout_ms rebalance_timeout retention_time",
    14: "offset fetch_offset first_offset",
    15: "timestamp",
    16: "log_start_offset",
    17: "leader_epoch current_leader_epoch producer_epoch",
    18: "node_id coordinator_id leader",
    19: "port",
    20: "generation_id consumer_group_generation_id",
    21: "replica_id replicas preferred_read_replica assignment",
    22: "session_id session_timeout",
    23: "max_bytes",
    24: "producer_id",
    31: "min_bytes api_key isr num_partitions count adding_replicas",
    32: "session_epoch min_version controller_id replication_factor removing_replicas",
    33: "highwater_offset max_version",
    34: "last_stable_offset",
    frozenset({3}): "authorized_operations",
    "cluster": "cluster_id",
    "client": "client_id",
    "group": "group groups group_id groups_names consumer_group coordinator_key",
    "host": "host client_host",
    "instance": "group_instance_id",
    "leader": "leader_id",
    "member": "member_id consumer_id",
    "message": "error_message",
    "metadata": "metadata",
    "protocol": "protocol protocol_name group_protocol",
    "rack": "rack rack_id",
    "setting": "config_key config_name config_names",
    "software": "client_software_name",
    "state": "state",
    "topic": "topic topics name resource_name",
    "transaction": "transactional_id",
    "type": "protocol_type",
    "value": "config_value",
    "version": "client_software_version",
    b"assignment": "member_assignment",
    b"metadata": "member_metadata protocol_metadata",
    b"records": "records message_set",
}
VALUES = {name: value for value, names in FIELDS.items() for name in names.split()}
FALSE = ("is_default", "is_sensitive")

# The versions that kafka-python lacks, by the definitions of Apache Kafka: each is the version
# before it, perhaps with one more field. (key, version): (the field before it, name, type)
LATER = {
    (15, 4): ("member_id", "group_instance_id", types.String("utf-8")),
    (16, 2): None,
    (19, 4): None,
    (45, 1): ("timeout_ms|throttle_time_ms", "allow_replication_factor_change", types.Boolean),
}


def sample(name, kind):
    if isinstance(kind, types.Schema):
        return tuple(map(sample, kind.names, kind.fields))
    if isinstance(kind, types.Array):
        return [sample(name, kind.array_of)]
    if kind is types.TaggedFields:
        return {}
    return name not in FALSE if kind is types.Boolean else VALUES[name]


def extended(kind, added):
    if isinstance(kind, types.Array):
        return type(kind)(extended(kind.array_of, added))
    if added is None or not isinstance(kind, types.Schema):
        return kind
    fields = []
    for name, field in zip(kind.names, kind.fields):
        fields.append((name, extended(field, added)))
        if re.fullmatch(added[0], name):
            fields.append(added[1:])
    return types.Schema(*fields)


def requests(base=api.Request):
    for one in base.__subclasses__():
        yield one
        yield from requests(one)


def frames(key, version):
    known = {(one.API_KEY, one.API_VERSION): one for one in requests()}
    request = known.get((key, version)) or known[key, version - 1]
    added = None if (key, version) in known else LATER[key, version]
    response = request.RESPONSE_TYPE
    headers = (api.RequestHeaderV2 if request.FLEXIBLE_VERSION else api.RequestHeader,
               api.ResponseHeaderV2 if response.FLEXIBLE_VERSION else api.ResponseHeader)
    values = ((key, version, CORRELATION_ID, "client", {}), (CORRELATION_ID, {}))
    for header, fields, message in zip(headers, values, (request, response)):
        body = extended(message.SCHEMA, added)
        yield header.SCHEMA.encode(fields[:len(header.SCHEMA)]) + body.encode(sample("", body))


def offered():
    table = (ROOT / "broker_core/protocol/api_table.h").read_text()
    keys = dict(re.findall(r"(\w+) = (\d+),", table))
    for name, first, last in re.findall(r"OfferedApi\{ApiKey::(\w+), (\d+), (\d+)", table):
        yield from ((int(keys[name]), version) for version in range(int(first), int(last) + 1))


def main():
    for module in pkgutil.iter_modules(kafka.protocol.__path__):
        importlib.import_module(f"kafka.protocol.{module.name}")
    print("// Written by tests/clients/foreign_frames.py, with kafka-python.")
    for key, version in offered():
        texts = ("\n ".join(f'"{line}"' for line in textwrap.wrap(frame.hex(), 94))
                 for frame in frames(key, version))
        print(f"{{{key}, {version},\n " + ",\n ".join(texts) + "},")


if __name__ == "__main__":
    main()
