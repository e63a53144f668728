// Host.java - calls the recipe in Java, and outlives it. ../day.js describes the work.
import java.io.File;
import java.io.FileWriter;

public class Host {
    static void note(String what) throws Exception {
        try (var journal = new FileWriter("../journal", true)) {
            journal.write(System.getenv("COPY") + " " + what + "\n");
        }
    }

    static void work(String token) throws Exception {
        boolean stopping = false;
        long stopBy = 0;

        note("begins");
        while (!new File("../finish").exists()) {
            if (!stopping) stopBy = System.nanoTime() + 1_500_000_000;
            else if (System.nanoTime() > stopBy) return; // The recipe must report the loss by itself.
            if (new File("fail").exists()) throw new Exception("the work fails");
            note("works");
            try {
                Thread.sleep(250);
            } catch (InterruptedException lost) {
                stopping = true;
            }
        }
        note("finishes");
    }

    public static void main(String[] arguments) throws Exception {
        try {
            Report.withLock("report", Host::work);
            note("succeeds");
        } catch (Exception failure) {
            failure.printStackTrace();
            note("fails");
        }
        Thread.sleep(3_600_000);
    }
}
