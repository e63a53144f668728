/* commit.mjs - commits a receipt, and then fails to repeat it: before the release, and after it. */
import { FailOpen, commit } from "ddblock";

const [table, receipt] = process.argv.slice(2);
const items = [{
    Put: {
        TableName: table,
        Item: { id: { S: receipt }, bytes: { B: Uint8Array.of(0, 255) } },
        ConditionExpression: "attribute_not_exists(id)",
        ReturnValuesOnConditionCheckFailure: "ALL_OLD"
    }
}];
const client = new FailOpen({ dynamodb: {}, lockTable: table, partitionKey: "id", leaseDurationMs: 60000 });
const locks = await client.acquireLocks(["left", "right"], { waitMs: 60000 });

await commit(locks, items);
console.log("applied");
await commit(locks[0], items).catch(error =>
{
    const [reason] = error.CancellationReasons;

    console.log(reason.Code, Buffer.from(reason.Item.bytes.B).toString("hex"));
});
await Promise.all(locks.map(lock => lock.release()));
await commit(locks, items).catch(error => console.log(error.code === "LockLost" ? "lost" : error));
