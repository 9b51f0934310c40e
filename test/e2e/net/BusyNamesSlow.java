package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import swarm.net.dns.DnsServer;

/// The swarm's names do not wait for the virtual threads that forward other names.
class BusyNamesSlow extends KernelBridges {
    /// Asks for the address of `web`.
    private static final byte[] QUERY =
            HexFormat.of().parseHex("004d01000001000000000000037765620000010001");

    @Test void serviceIsFoundWhileNoVirtualThreadCanRun() throws IOException, InterruptedException {
        apply(front);
        AtomicBoolean over = new AtomicBoolean();
        InetAddress gateway = InetAddress.ofLiteral(front.gateway());
        try (DatagramSocket client = new DatagramSocket(0, gateway)) {
            client.setSoTimeout((int) Lab.PATIENCE_S * 1_000);
            occupyCarriers(over);
            client.send(new DatagramPacket(QUERY, QUERY.length, gateway, DnsServer.PORT));
            DatagramPacket reply = new DatagramPacket(new byte[512], 512);
            client.receive(reply);
            assertEquals(InetAddress.ofLiteral("10.0.1.2"), InetAddress.getByAddress(Arrays
                    .copyOfRange(reply.getData(), reply.getLength() - 4, reply.getLength())));
        } finally {
            over.set(true);
        }
    }

    private static void occupyCarriers(AtomicBoolean over) throws InterruptedException {
        int carriers = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)
                .getParallelism();
        CountDownLatch running = new CountDownLatch(carriers);
        for (int i = 0; i < carriers; i++) {
            Thread.ofVirtual().start(() -> {
                running.countDown();
                while (!over.get()) {
                    Thread.onSpinWait();
                }
            });
        }
        running.await();
    }
}
