package dev.topoxy.testkit.attack;

/**
 * The proxy under attack.
 *
 * @param bootstrap the address that clients connect to
 * @param admin the address of the admin port
 * @param largeTopic a topic with {@value #LARGE_RECORDS} records of a megabyte in partition 0
 */
public record Target(String bootstrap, String admin, String largeTopic) {

    public static final int LARGE_RECORDS = 30;
}
