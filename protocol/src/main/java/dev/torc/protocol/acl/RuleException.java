package dev.torc.protocol.acl;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;

/** A rule that a user cannot have. It has no stack trace, because clients cause it. */
public final class RuleException extends RuntimeException {
  static final String SYNTAX = "Syntax error";
  static final String UNKNOWN = "Unknown command or category name in ACL";
  static final String NO_SUCH_PASSWORD = "The password you are trying to remove from the user does not exist";
  static final String NO_HASH = "The password hash must be exactly 64 characters and contain only lowercase "
      + "hexadecimal characters";
  static final String FIRST_ARGUMENT = "Allowing first-arg of a subcommand is not supported";
  static final String ALL_KEYS = "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does "
      + "not have any effect. Try 'resetkeys' to start with an empty list of patterns";
  static final String ALL_CHANNELS = "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid "
      + "and does not have any effect. Try 'resetchannels' to start with an empty list of channels";

  private static final long serialVersionUID = 1L;

  private final transient Bytes rule;
  private final boolean isOpen;

  private RuleException(Bytes rule, String reason, boolean isOpen) {
    super(reason, null, false, false);
    this.rule = rule;
    this.isOpen = isOpen;
  }

  RuleException(Bytes rule, String reason) {
    this(rule, reason, false);
  }

  /** A selector has no end. */
  static RuleException open(Bytes first) {
    return new RuleException(first, "the parenthesis is never closed", true);
  }

  /** The reply of ACL SETUSER. It repeats the rule, which may hold a password, so only the client may get it. */
  public String reply() {
    return isOpen ? Errors.unmatchedParenthesis(rule) : Errors.userRule(rule, getMessage());
  }

  /** For a log. It names a rule only if its form shows that it is no password. */
  public String hint() {
    boolean isSecret = rule.size() == 0 || "+-~%&".indexOf(rule.at(0)) < 0;
    return isSecret
        ? "a word that is no rule, or a password without > in front: " + getMessage()
        : "the rule " + rule + ", which is not allowed: " + getMessage();
  }

  RuleException in(Bytes whole) {
    return new RuleException(whole, getMessage());
  }
}
