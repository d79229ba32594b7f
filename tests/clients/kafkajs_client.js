// A client of kafkajs: does one thing and ends.
//
//   kafkajs_client.js produce BROKERS TOPIC FIRST COUNT [PAUSE_MS]   numbered messages, idempotent;
//                                                         it pauses after every 20 of them
//   kafkajs_client.js consume BROKERS TOPIC               all values, as a group of its own
//   kafkajs_client.js group BROKERS TOPIC GROUP COUNT     the next COUNT values of a group
//   kafkajs_client.js offsets BROKERS TOPIC               PARTITION EARLIEST END, by partition
//   kafkajs_client.js stamped BROKERS TOPIC TIME ..       a compressed batch of records with these
//                                                         timestamps, each with the value "stamped"
//   kafkajs_client.js move BROKERS TOPIC PARTITIONS IDS   to these brokers; prints their replicas
//   kafkajs_client.js settings BROKERS TOPIC              NAME=VALUE, by setting
//   kafkajs_client.js create|delete|grow BROKERS TOPIC    with one partition; not at all; with two
'use strict';
const {
  CompressionTypes, ConfigResourceTypes, Kafka, Partitioners, logLevel,
} = require('kafkajs');

async function produce(kafka, topic, first, count, pauseMs) {
  // It asks the controller for its producer id.
  const admin = kafka.admin();
  await admin.connect();
  const { controller } = await admin.describeCluster();
  await admin.disconnect();
  const producer = kafka.producer({
    idempotent: controller !== null, maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  const batch = 20;
  for (let at = first; at < first + count; at += batch) {
    const messages = [];
    for (let i = at; i < Math.min(at + batch, first + count); ++i) {
      messages.push({ value: String(i) });
    }
    await producer.send({ topic, messages, acks: -1, compression: CompressionTypes.GZIP });
    console.log(`acked ${at + messages.length - first}`);
    await new Promise((resolve) => { setTimeout(resolve, pauseMs); });
  }
  await producer.disconnect();
}

async function readGroup(kafka, topic, groupId, count) {
  const consumer = kafka.consumer({
    groupId, sessionTimeout: 6000, heartbeatInterval: 500,
    maxWaitTimeInMs: 500, // it ends only after its last fetch
  });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  // Committed once, at the end: each commit waits for the disks of a quorum.
  const read = new Map();
  let left = count;
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
    consumer.run({
      autoCommit: false,
      eachMessage: async ({ partition, message }) => {
        if (left === 0) {
          return;
        }
        console.log(message.value.toString());
        read.set(partition, String(Number(message.offset) + 1));
        left -= 1;
        if (left === 0) {
          await consumer.commitOffsets(
            [...read].map(([each, offset]) => ({ topic, partition: each, offset })),
          );
          resolve();
        }
      },
    });
  });
  await consumer.disconnect();
}

async function consume(kafka, topic) {
  const admin = kafka.admin();
  await admin.connect();
  const found = await admin.fetchTopicOffsets(topic);
  await admin.disconnect();
  const count = found.reduce((sum, { low, high }) => sum + Number(high) - Number(low), 0);
  await readGroup(kafka, topic, `all-of-${topic}`, count);
}

async function offsets(kafka, topic) {
  const admin = kafka.admin();
  await admin.connect();
  const found = await admin.fetchTopicOffsets(topic);
  found.sort((a, b) => a.partition - b.partition);
  for (const { partition, low, high } of found) {
    console.log(`${partition} ${low} ${high}`);
  }
  await admin.disconnect();
}

async function move(kafka, topic, partitions, ids) {
  const admin = kafka.admin();
  await admin.connect();
  const replicas = ids.split(',').map(Number);
  const partitionAssignment = partitions.map((partition) => ({ partition, replicas }));
  await admin.alterPartitionReassignments({ topics: [{ topic, partitionAssignment }] });
  const asked = { topics: [{ topic, partitions }] };
  while ((await admin.listPartitionReassignments(asked)).topics.length > 0) {
    await new Promise((resolve) => { setTimeout(resolve, 100); });
  }
  const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
  for (const partition of partitions) {
    const found = topics[0].partitions.find((each) => each.partitionId === partition);
    console.log(found.replicas.join(','));
  }
  await admin.disconnect();
}

async function stamped(kafka, topic, times) {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const messages = times.map((timestamp) => ({ value: 'stamped', timestamp }));
  await producer.send({ topic, messages, acks: -1, compression: CompressionTypes.GZIP });
  await producer.disconnect();
}

async function settings(kafka, topic) {
  const admin = kafka.admin();
  await admin.connect();
  const { resources } = await admin.describeConfigs({
    includeSynonyms: false, resources: [{ type: ConfigResourceTypes.TOPIC, name: topic }],
  });
  for (const { configName, configValue } of resources[0].configEntries) {
    console.log(`${configName}=${configValue}`);
  }
  await admin.disconnect();
}

async function administrate(kafka, command, topic) {
  const admin = kafka.admin();
  await admin.connect();
  if (command === 'create') {
    await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
  } else if (command === 'delete') {
    await admin.deleteTopics({ topics: [topic] });
  } else {
    await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
  }
  await admin.disconnect();
}

async function main([command, brokers, topic, ...more]) {
  const [first, count, pauseMs] = more;
  const kafka = new Kafka({
    clientId: 'brokersim', brokers: brokers.split(','), logLevel: logLevel.NOTHING,
    retry: { retries: 30, maxRetryTime: 1000 },
  });
  if (command === 'produce') {
    await produce(kafka, topic, Number(first), Number(count), Number(pauseMs || 0));
  } else if (command === 'consume') {
    await consume(kafka, topic);
  } else if (command === 'group') {
    await readGroup(kafka, topic, first, Number(count));
  } else if (command === 'offsets') {
    await offsets(kafka, topic);
  } else if (command === 'stamped') {
    await stamped(kafka, topic, more);
  } else if (command === 'settings') {
    await settings(kafka, topic);
  } else if (['create', 'delete', 'grow'].includes(command)) {
    await administrate(kafka, command, topic);
  } else if (command === 'move') {
    await move(kafka, topic, first.split(',').map(Number), count);
  } else {
    throw new Error(`unknown command ${command}`);
  }
}

main(process.argv.slice(2)).catch((error) => {
  console.error([error, ...(error.errors || [])].join('\n'));
  process.exit(1);
});
