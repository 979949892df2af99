import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Vector;
import java.util.concurrent.ThreadLocalRandom;

// A service with a cache, two queues and subscribers, on a small cluster client of its own. FLAW in the environment breaks one part.
public final class Worker {
  private static final String FLAW = System.getenv().getOrDefault("FLAW", "");
  private static final List<Connection> ABANDONED = new Vector<>();  // keeps the garbage collector from closing them

  private static final class Connection {
    private final Socket socket = new Socket();
    private final DataInputStream input;

    Connection(String address) throws IOException {
      String[] parts = address.split(":");
      socket.connect(new InetSocketAddress(parts[0], Integer.parseInt(parts[1])), 500);
      socket.setSoTimeout(2000);
      input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    Object call(String command) throws IOException {
      socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
      return read();
    }

    Object read() throws IOException {
      StringBuilder line = new StringBuilder();
      for (byte next; (next = input.readByte()) != '\n';) line.append((char) next);
      String text = line.toString().strip();
      if (text.startsWith("$") && !text.equals("$-1")) return read();
      if (!text.startsWith("*")) return text;
      List<Object> elements = new ArrayList<>();
      for (int left = Integer.parseInt(text.substring(1)); left > 0; --left) elements.add(read());
      return elements;
    }
  }

  // It learns the owner of each key from redirections.
  private static final class Client {
    private final Map<String, String> owners = new HashMap<>();
    private final Map<String, Connection> connections = new HashMap<>();
    private Connection last;

    Object call(String name, String key, Object rest) throws IOException {
      String address = owners.containsKey(key) ? owners.get(key) : seed();
      for (int redirections = 0; redirections < 5; ++redirections) {
        Object reply = connectionTo(address).call(name + " " + key + " " + rest);
        if (!(reply instanceof String text) || !text.startsWith("-")) return reply;
        if (!text.startsWith("-MOVED") && !text.startsWith("-ASK")) throw new IOException(text);
        address = text.split(" ")[2];
        if (text.startsWith("-MOVED")) owners.put(key, address);
        else connectionTo(address).call("ASKING");
      }
      throw new IOException("too many redirections");
    }

    // Like a library that multiplexes its callers, it leaves a connection open after a timeout, unless `closes`.
    void reset(boolean closes) throws IOException {
      for (Connection connection : connections.values()) {
        if (closes || connection != last) connection.socket.close();
        else ABANDONED.add(connection);
      }
      connections.clear();
      if (!FLAW.equals("no-refresh")) owners.clear();
    }

    private String seed() throws IOException {
      if (!connections.isEmpty()) return connections.keySet().iterator().next();
      InetAddress[] nodes = InetAddress.getAllByName("valkey");
      return nodes[ThreadLocalRandom.current().nextInt(nodes.length)].getHostAddress() + ":6379";
    }

    private Connection connectionTo(String address) throws IOException {
      if (!connections.containsKey(address)) connections.put(address, new Connection(address));
      return last = connections.get(address);
    }
  }

  private interface Step {
    void run(Client client, int number) throws IOException;
  }

  private static void repeat(long pauseMs, boolean closes, boolean restarts, Step step) {
    new Thread(() -> {
      Client client = new Client();
      try {
        for (int number = 0;; ++number) {
          try {
            step.run(client, number);
            Thread.sleep(pauseMs);
          } catch (IOException error) {
            System.out.println(error);
            client.reset(closes);
            if (!restarts) return;
            Thread.sleep(200);
          }
        }
      } catch (IOException | InterruptedException error) {
        throw new IllegalStateException(error);
      }
    }).start();
  }

  // A silence ends it with a timeout.
  private static void listen(Client client, String command, String channel) throws IOException {
    client.call(command, channel, "");
    while (!client.last.read().toString().contains("unsubscribe")) {}
    throw new IOException("unsubscribed");
  }

  public static void main(String[] arguments) {
    Security.setProperty("networkaddress.cache.ttl", "0");
    repeat(0, true, !FLAW.equals("subscriber-dies"), (client, number) -> listen(client, "SUBSCRIBE", "news"));
    repeat(0, true, true, (client, number) -> listen(client, "SSUBSCRIBE", "room"));
    repeat(0, true, true, (client, number) -> client.call("BZPOPMIN", "jobs:a", 1));
    repeat(50, true, !FLAW.equals("poller-dies"), (client, number) -> client.call("LPOP", "jobs:b", ""));
    repeat(100, false, true, (client, number) -> {
      client.call("SET", "user:" + number % 20, number);
      client.call("GET", "user:" + number * 7 % 20, "");
    });
    repeat(100, false, true, (client, number) -> {
      client.call("ZADD", "jobs:a", number + " job" + number);
      client.call("RPUSH", "jobs:b", number);
    });
    repeat(100, false, true, (client, number) -> {
      client.call("PUBLISH", "news", number);
      client.call("SPUBLISH", "room", number);
    });
  }
}
