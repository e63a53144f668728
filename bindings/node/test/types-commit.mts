/* types-commit.mts - the types of commit, from an ES module. As in types.ts, the compiler must refuse each marked line. */
import { TransactWriteItem, TransactWriteItemsCommandInput } from "@aws-sdk/client-dynamodb";
import { TransactWriteCommandInput } from "@aws-sdk/lib-dynamodb";
import { marshall } from "@aws-sdk/util-dynamodb";
import { CommitError, FailOpen, Lock, commit } from "ddblock";

declare const client: FailOpen;
declare const input: TransactWriteItemsCommandInput;
declare const items: readonly TransactWriteItem[];
declare const lock: Lock;

const inferred = [
    { Put: { TableName: "orders", Item: { id: { S: "a" }, b: { B: Buffer.of(1) } }, ReturnValuesOnConditionCheckFailure: "ALL_OLD" } },
    { Put: { TableName: process.env.TABLE, Item: { id: { S: "b" } } } },
    { Delete: { TableName: "orders", Key: { id: { S: "c" } } } }
];

await client.withLock("a", held => commit(held, input.TransactItems));
await commit(await client.acquireLocks(["a", "b"]), items, { timeoutMs: 1000 });
await commit([lock] as const, inferred);
// @ts-expect-error: the items are the array, not the request
await commit(lock, input);
// @ts-expect-error: a value must be typed
await commit(lock, [{ Put: { TableName: "orders", Item: { id: "a" } } }]);
// @ts-expect-error: the condition is misspelt
await commit(lock, [{ Put: { TableName: "orders", Item: {}, ConditonExpression: "a = b" } }]);
// @ts-expect-error: a signal cannot stop a commit
await commit(lock, items, { signal: AbortSignal.abort() });
// @ts-expect-error: the acquisition is not awaited
await commit(client.acquireLock("a"), items);

declare const plain: TransactWriteCommandInput;
declare const ofElectroDb: { Put: { [name: string]: any } }[];

await commit(lock, plain.TransactItems, { marshall }).catch((error: CommitError) => error.CancellationReasons?.[0].Code?.length);
await commit(lock, ofElectroDb, { marshall: item => marshall(item, { removeUndefinedValues: true }), timeoutMs: 1000 });
// @ts-expect-error: the option is the function itself
await commit(lock, plain.TransactItems, { marshall: true });
