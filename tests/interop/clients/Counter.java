import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;

/** Sends 20 commands per second from a thread pool to the nodes in NODES. It needs only the JDK, since Debian has no Java client. */
public class Counter {
  private static final int TIMEOUT_MS = 200;

  private static String call(String address, String command) throws IOException {
    String[] parts = address.split(":");
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(parts[0], Integer.parseInt(parts[1])), TIMEOUT_MS);
      socket.setSoTimeout(TIMEOUT_MS);
      socket.getOutputStream().write((command + "\r\n").getBytes());
      return String.valueOf(new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine());
    }
  }

  private static String increment(String key) {
    try {
      String[] nodes = System.getenv("NODES").split(",");
      String reply = call(nodes[ThreadLocalRandom.current().nextInt(nodes.length)], "INCR " + key);
      return reply.startsWith("-MOVED") ? call(reply.split(" ")[2], "INCR " + key) : reply;
    } catch (IOException error) {
      return error.toString();
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    ExecutorService pool = Executors.newCachedThreadPool();
    for (int number = 0; ; ++number) {
      String key = "counter:" + number % 100;
      pool.execute(() -> System.out.println(key + " " + increment(key)));
      Thread.sleep(50);
    }
  }
}
