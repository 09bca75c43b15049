import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;

/**
 * Opens connections that never log in: Strangers PORT COUNT. Each sends the first half of an AUTH. The program prints a
 * line when all are open, and closes them at the end of its input.
 */
public final class Strangers {
  private static final byte[] HALF = "*2\r\n$4\r\nAUTH\r\n$64\r\nabc".getBytes(StandardCharsets.US_ASCII);

  private Strangers() {}

  public static void main(String[] arguments) throws IOException {
    var node = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
    int count = Integer.parseInt(arguments[1]);
    var channels = new ArrayList<SocketChannel>(count);
    for (int i = 0; i < count; i++) {
      channels.add(SocketChannel.open(node));
      channels.get(channels.size() - 1).write(ByteBuffer.wrap(HALF));
    }
    System.out.println("open " + count);
    while (System.in.read() >= 0) {
      // Waits.
    }
  }
}
