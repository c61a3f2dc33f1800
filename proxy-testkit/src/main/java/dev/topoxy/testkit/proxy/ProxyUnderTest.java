package dev.topoxy.testkit.proxy;

/** A proxy between the clients and brokers of a test. */
public interface ProxyUnderTest extends AutoCloseable {

    /** Returns the address that clients set as {@code bootstrap.servers}. */
    String bootstrap();

    /** Stops the proxy gracefully. */
    @Override
    void close();
}
