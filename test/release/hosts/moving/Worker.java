// Worker.java - a worker in Java. ../moving_test.js describes it, and inserts the page's lines.
import com.amazonaws.services.dynamodbv2.AcquireLockOptions;
import com.amazonaws.services.dynamodbv2.AmazonDynamoDBLockClient;
import com.amazonaws.services.dynamodbv2.AmazonDynamoDBLockClientOptions;
import com.amazonaws.services.dynamodbv2.LockItem;
import java.net.URI;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

public class Worker extends Report {
    static void withBothLocks(AmazonDynamoDBLockClient oldClient, String name, Work work) throws Exception {
        // THE PAGE'S LINES
    }

    static void withOldLock(AmazonDynamoDBLockClient oldClient, String name, Work work) throws Exception {
        LockItem lock = oldClient.acquireLock(AcquireLockOptions.builder(name)
            .withTimeUnit(TimeUnit.SECONDS).withAdditionalTimeToWaitForLock(120L).build());
        work.run("0");
        lock.close();
    }

    public static void main(String[] arguments) throws Exception {
        var dynamodb = DynamoDbClient.builder().endpointOverride(URI.create(System.getenv("AWS_ENDPOINT_URL"))).build();
        var oldClient = new AmazonDynamoDBLockClient(AmazonDynamoDBLockClientOptions.builder(dynamodb, "DynamoDBLockTable")
            .withTimeUnit(TimeUnit.SECONDS).withLeaseDuration(6L).withHeartbeatPeriod(1L).build());
        var input = new Scanner(System.in);
        Work work = token -> {
            System.out.println(token);
            input.nextLine();
        };

        System.out.println("idle");
        while (input.hasNextLine()) {
            input.nextLine();
            switch (arguments[0]) {
                case "old" -> withOldLock(oldClient, "report", work);
                case "both" -> withBothLocks(oldClient, "report", work);
                default -> withLock("report", work);
            }
            System.out.println("idle");
        }
    }
}
