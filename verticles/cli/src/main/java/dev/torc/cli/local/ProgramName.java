package dev.torc.cli.local;

/**
 * The command by which the user started this program, such as deploy/torc. Usage texts and hints repeat it, so that the
 * user can copy them.
 */
public final class ProgramName {
  private ProgramName() {}

  /** The script deploy/torc sets this property. */
  public static String asCalled() {
    return System.getProperty("torc.command", "torc");
  }

  /** A command line that the user can copy, such as {@code deploy/torc heal --data data}. */
  public static String with(String arguments) {
    return asCalled() + " " + arguments;
  }
}
