// A consumer with kafkajs. ForeignConsumer.java describes its arguments.
import { argv } from "node:process";
import { setTimeout } from "node:timers/promises";
import { Kafka } from "kafkajs";

const [brokers, groupId, topics, settings] = argv.slice(2);
const consumer = new Kafka({ brokers: [brokers] }).consumer({ groupId, ...JSON.parse(settings) });
await consumer.connect();
await consumer.subscribe({ topics: topics.split(","), fromBeginning: true });
await consumer.run({
  async eachMessage({ message }) {
    const [command, seconds] = message.value.toString().split(" ");
    if (command === "poison") {
      throw new Error("Invalid record");
    }
    if (command === "sleep") {
      await setTimeout(1000 * seconds);
    }
  },
});
