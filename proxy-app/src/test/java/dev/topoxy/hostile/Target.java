package dev.topoxy.hostile;

/**
 * The proxy under attack.
 *
 * @param bootstrap the address that clients connect to
 * @param admin the address of the admin port
 * @param largeTopic a topic with several megabytes in partition 0
 */
public record Target(String bootstrap, String admin, String largeTopic) {}
