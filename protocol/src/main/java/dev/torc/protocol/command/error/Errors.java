package dev.torc.protocol.command.error;

import dev.torc.protocol.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/** All error texts, with their codes. Those of Redis are copied exactly. */
public final class Errors {
  public static final String SYNTAX = "ERR syntax error";
  public static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";
  public static final String NOT_A_FLOAT = "ERR value is not a valid float";
  public static final String INCREMENT_OVERFLOW = "ERR increment or decrement would overflow";
  public static final String DECREMENT_OVERFLOW = "ERR decrement would overflow";
  public static final String NAN_OR_INFINITY = "ERR increment would produce NaN or Infinity";
  public static final String HASH_NOT_AN_INTEGER = "ERR hash value is not an integer";
  public static final String HASH_NOT_A_FLOAT = "ERR hash value is not a float";
  public static final String INFINITE = "ERR value is NaN or Infinity";
  public static final String OUT_OF_RANGE = "ERR value is out of range";
  public static final String LONG_RANGE = "ERR value is out of range, value must between -9223372036854775807 and "
      + "9223372036854775807";
  public static final String LIMIT_NEGATIVE = "ERR LIMIT can't be negative";
  public static final String TIMEOUT_NOT_A_FLOAT = "ERR timeout is not a float or out of range";
  public static final String TIMEOUT_RANGE = "ERR timeout is out of range";
  public static final String COUNT_ZERO = "ERR count should be greater than 0";
  public static final String SCORE_NOT_A_NUMBER = "ERR resulting score is not a number (NaN)";
  public static final String SCORE_BOUND = "ERR min or max is not a float";
  public static final String LEX_BOUND = "ERR min or max not valid string range item";
  public static final String WEIGHT = "ERR weight value is not a float";
  public static final String LIMIT_BY_INDEX = "ERR syntax error, LIMIT is only supported in combination with either "
      + "BYSCORE or BYLEX";
  public static final String SCORES_BY_LEX = "ERR syntax error, WITHSCORES not supported in combination with BYLEX";
  public static final String NX_AND_XX = "ERR XX and NX options at the same time are not compatible";
  public static final String SCORE_RULES = "ERR GT, LT, and/or NX options at the same time are not compatible";
  public static final String INCR_ONE = "ERR INCR option supports a single increment-element pair";
  public static final String INDEX = "ERR index out of range";
  public static final String RANK_ZERO = "ERR RANK can't be zero: use 1 to start from the first match, 2 from the "
      + "second ... or use negative to start from the end of the list";
  public static final String COUNT_NEGATIVE = "ERR COUNT can't be negative";
  public static final String MAXLEN_NEGATIVE = "ERR MAXLEN can't be negative";
  public static final String SORT_NUMBERS = "ERR One or more scores can't be converted into double";
  public static final String FIELDS_POSITION = "ERR Mandatory argument FIELDS is missing or not at the right position";
  public static final String FIELDS_MISSING = "ERR missing FIELDS argument";
  public static final String FIELDS_TWICE = "ERR FIELDS keyword specified multiple times";
  public static final String FIELDS_ALONE = "ERR FIELDS requires at least numfields and one field argument";
  public static final String FIELD_COUNT = "ERR Number of fields must be a positive integer";
  public static final String FIELD_COUNT_INVALID = "ERR invalid number of fields";
  public static final String FIELD_COUNT_ZERO = "ERR Parameter `numFields` should be greater than 0";
  public static final String FIELD_COUNT_DIFFERS = "ERR The `numfields` parameter must match the number of arguments";
  public static final String TOO_FEW_FIELDS = "ERR wrong number of arguments";
  public static final String FIELD_EXPIRY_NEGATIVE = "ERR invalid expire time, must be >= 0";
  public static final String FIELD_EXPIRY_MISSING = "ERR missing expire time";
  public static final String FIELD_EXPIRY_RULES = "ERR Multiple condition flags specified";
  public static final String FIELD_RULES = "ERR Only one of FXX or FNX arguments can be specified";
  public static final String STRING_TOO_LONG = "ERR string exceeds maximum allowed size (proto-max-bulk-len)";
  public static final String OFFSET = "ERR offset is out of range";
  public static final String BIT_OFFSET = "ERR bit offset is not an integer or out of range";
  public static final String BIT_VALUE = "ERR bit is not an integer or out of range";
  public static final String BIT_ARGUMENT = "ERR The bit argument must be 1 or 0.";
  public static final String BIT_NOT = "ERR BITOP NOT must be called with a single source key.";
  public static final String BITFIELD_TYPE = "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is "
      + "not supported but i64 is.";
  public static final String BITFIELD_OVERFLOW = "ERR Invalid OVERFLOW type specified";
  public static final String BITFIELD_READ_ONLY = "ERR BITFIELD_RO only supports the GET subcommand";
  public static final String LCS_FORM = "ERR If you want both the length and indexes, please just use IDX.";
  public static final String LCS_MEMORY = "ERR Insufficient memory, transient memory for LCS exceeds "
      + "proto-max-bulk-len";
  public static final String WRONG_TYPE = "WRONGTYPE Operation against a key holding the wrong kind of value";
  /** The JSON commands have it in place of {@link #WRONG_TYPE}. */
  public static final String NO_DOCUMENT = "Existing key has wrong Redis type";
  public static final String BUSY_KEY = "BUSYKEY Target key name already exists.";
  public static final String RESTORE_TTL = "ERR Invalid TTL value, must be >= 0";
  public static final String RESTORE_IDLE_TIME = "ERR Invalid IDLETIME value, must be >= 0";
  public static final String RESTORE_FREQUENCY = "ERR Invalid FREQ value, must be >= 0 and <= 255";
  public static final String RESTORE_CHECKSUM = "ERR DUMP payload version or checksum are wrong";
  public static final String RESTORE_FORMAT = "ERR Bad data format";
  public static final String RESTORE_TYPE = "ERR Bad data format: the payload has a type that Torc lacks, "
      + "such as that of a module, or a set whose members expire";
  public static final String PAUSE_MODE = "ERR CLIENT PAUSE mode must be WRITE or ALL";
  public static final String INT_RANGE = "ERR value is out of range, value must between -2147483648 and 2147483647";
  public static final String NO_SUCH_KEY = "ERR no such key";
  public static final String SAME_OBJECT = "ERR source and destination objects are the same";
  public static final String NX_ALONE = "ERR NX and XX, GT or LT options at the same time are not compatible";
  public static final String GT_AND_LT = "ERR GT and LT options at the same time are not compatible";
  public static final String INVALID_CONDITION = "ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE";
  public static final String NOT_A_DIGEST = "ERR must be exactly 16 hexadecimal characters";
  public static final String NO_KEYS = "ERR numkeys should be greater than 0";
  public static final String TOO_MANY_KEYS = "ERR Number of keys can't be greater than number of args";
  public static final String NOT_ZERO_OR_ONE = "ERR value is out of range, must be between 0 and 1";
  public static final String NOT_POSITIVE = "ERR value is out of range, must be positive";
  public static final String FIELD_WITH_BOUND = "ERR FIELD is not allowed with AFTER or MAXSTALE";
  public static final String FIELD_WITH_KEEPTTL = "ERR FIELD is not allowed with KEEPTTL";
  public static final String ANY_IS_FOR_WRITES = "ERR 'any' is a level for writes only";
  public static final String INVALID_CURSOR = "ERR invalid cursor";
  public static final String DB_INDEX = "ERR DB index is out of range";
  public static final String SELECT_IN_CLUSTER = "ERR SELECT is not allowed in cluster mode";
  public static final String MOVE_IN_CLUSTER = "ERR MOVE is not allowed in cluster mode";
  public static final String NO_SWAP = "ERR SWAPDB is not supported: a database is part of each key's name, so all keys"
      + " would have to change at once. Let the clients SELECT the other database";
  public static final String TIMEOUT_NOT_AN_INTEGER = "ERR timeout is not an integer or out of range";
  public static final String TIMEOUT_NEGATIVE = "ERR timeout is negative";
  public static final String TOO_MANY_CLIENTS = "ERR max number of clients reached";
  public static final String NO_SUCH_CLIENT = "ERR No such client";
  public static final String WRONG_PASS = "WRONGPASS invalid username-password pair or user is disabled.";
  public static final String NO_PASSWORD_SET = "ERR AUTH <password> called without any password configured for the "
      + "default user. Are you sure your configuration is correct?";
  public static final String NO_AUTH = "NOAUTH Authentication required.";
  public static final String HELLO_NO_AUTH = "NOAUTH HELLO must be called with the client already authenticated, "
      + "otherwise the HELLO AUTH <user> <pass> option can be used to authenticate the client and select the RESP "
      + "protocol version at the same time";
  public static final String NO_KEY_PERMISSION = "NOPERM this user has no permissions to access one of the keys used as "
      + "arguments";
  public static final String NO_CHANNEL_PERMISSION = "NOPERM this user has no permissions to access one of the "
      + "channels used as arguments";
  public static final String NEGATIVE_SCRIPT_KEYS = "ERR Number of keys can't be negative";
  public static final String SCRIPT_FLUSH_OPTION = "ERR SCRIPT FLUSH only support SYNC|ASYNC option";
  public static final String SCRIPT_NOT_BUSY = "NOTBUSY No scripts in execution right now.";
  public static final String TRANSACTION_TOO_LARGE = "ERR transaction too large, send it without MULTI "
      + "(redis-py: transaction=False)";
  public static final String NO_SCRIPT = "NOSCRIPT No matching script. Please use EVAL.";
  public static final String SCRIPT_UNKNOWN_COMMAND = "ERR Unknown Redis command called from script";
  public static final String SCRIPT_ARITY = "ERR Wrong number of args calling Redis command from script";
  public static final String SCRIPT_NOT_ALLOWED = "ERR This Redis command is not allowed from script";
  public static final String SCRIPT_READ_ONLY = "ERR Write commands are not allowed from read-only scripts.";
  public static final String PROTECTED_MODE = "DENIED Torc is running in protected mode because protected mode is "
      + "enabled and no password is set for the default user. In this mode connections are only accepted from the "
      + "loopback interface. To connect from other machines, send 'CONFIG SET requirepass' with a password from this "
      + "machine, or set torc.requirepass (in a container: TORC_REQUIREPASS) and restart the node. If everybody may "
      + "use the cluster, set torc.protected-mode to no.";
  public static final String USER_NAME = "ERR Usernames can't contain spaces or null characters";
  public static final String DEFAULT_USER_STAYS = "ERR The 'default' user cannot be removed";
  public static final String PASSWORD_BITS = "ERR ACL GENPASS argument must be the number of bits for the output "
      + "password, a positive number up to 4096";
  public static final String NO_PROTO = "NOPROTO unsupported protocol version";
  public static final String PROTO_NOT_AN_INTEGER = "ERR Protocol version is not an integer or out of range";
  public static final String CROSS_SLOT = "CROSSSLOT Keys in request don't hash to the same slot";
  public static final String CLIENT_NAME = "ERR Client names cannot contain spaces, newlines or special characters.";
  public static final String CLIENT_ID = "ERR Invalid client ID";
  public static final String UNBLOCK_REASON = "ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR";
  public static final String UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";
  public static final String KILL_ID = "ERR client-id should be greater than 0";
  public static final String KILL_AGE = "ERR maxage should be greater than 0";
  public static final String KILL_AGE_NOT_AN_INTEGER = "ERR maxage is not an integer or out of range";
  public static final String SLOWLOG_COUNT = "ERR count should be greater than or equal to -1";
  public static final String INVALID_SLOT = "ERR Invalid slot";
  public static final String INVALID_SLOT_OR_COUNT = "ERR Invalid slot or number of keys";
  public static final String FUNCTION_NOT_FOUND = "ERR Function not found";
  public static final String FUNCTION_KEYS = "ERR Bad number of keys provided";
  public static final String FUNCTION_LIST_NAME = "ERR library name argument was not given";
  public static final String FUNCTION_POLICY = "ERR Wrong restore policy given, value should be either FLUSH, "
      + "APPEND or REPLACE.";
  public static final String SCRIPT_WRITES = "ERR Can not execute a script with write flag using *_ro command.";
  public static final String FLUSH_OPTION = "ERR FUNCTION FLUSH only supports SYNC|ASYNC option";
  public static final String INVALID_COMMAND = "ERR Invalid command specified";
  public static final String NO_KEY_ARGUMENTS = "ERR The command has no key arguments";
  public static final String GETKEYS_ARGUMENTS = "ERR Invalid arguments specified for command";
  public static final String GETKEYS_ARITY = "ERR Invalid number of arguments specified for command";

  public static final String NO_SUCH_REDIRECT = "ERR The client ID you want redirect to does not exist";
  public static final String NO_CLUSTER = "ERR This instance has cluster support disabled";
  public static final String NOT_IN_TRANSACTION = "ERR Command not allowed inside a transaction";
  public static final String NO_FREQUENCIES = "ERR An LFU maxmemory policy is not selected, access frequency not "
      + "tracked. Please note that when switching between policies at runtime LRU and LFU data will take some "
      + "time to adjust.";
  public static final String NO_IDLE_TIMES = "ERR An LFU maxmemory policy is selected, idle time not tracked. Please "
      + "note that when switching between policies at runtime LRU and LFU data will take some time to adjust.";

  private static final int CUT_BYTES = 128;

  private Errors() {}

  /** @param message before the option */
  public static String functionOption(String message, Bytes option) {
    return "ERR " + message + oneLine(cut(option));
  }

  /** {@code ERR unknown command 'FOO', with args beginning with: 'a' 'b' }. Each part is cut at 128 bytes. */
  public static String unknownCommand(List<Bytes> words) {
    var args = new ByteArrayOutputStream();
    for (int i = 1; i < words.size() && args.size() < CUT_BYTES; i++) {
      int room = CUT_BYTES - args.size();
      args.write('\'');
      writeCut(words.get(i), room, args);
      args.writeBytes(new byte[] {'\'', ' '});
    }
    return oneLine("ERR unknown command '" + cut(words.get(0)) + "', with args beginning with: "
        + args.toString(StandardCharsets.UTF_8));
  }

  /** @param container in any case, such as {@code client} */
  public static String unknownSubcommand(String container, Bytes word) {
    return oneLine("ERR unknown subcommand '" + cut(word) + "'. Try " + container.toUpperCase(Locale.ROOT) + " HELP.");
  }

  /** The text of the few subcommands that check their number of words themselves. */
  public static String subcommandArity(String container, Bytes word) {
    return oneLine("ERR unknown subcommand or wrong number of arguments for '" + cut(word) + "'. Try "
        + container.toUpperCase(Locale.ROOT) + " HELP.");
  }

  /** @param fullName {@code get}, {@code config|get} */
  public static String wrongArity(String fullName) {
    return "ERR wrong number of arguments for '" + fullName + "' command";
  }

  public static String invalidExpireTime(String name) {
    return "ERR invalid expire time in '" + name + "' command";
  }

  /** @param command {@code zunion} */
  public static String noInputKey(String command) {
    return "ERR at least 1 input key is needed for '" + command + "' command";
  }

  /** @param last PERSIST or KEEPTTL */
  public static String fieldExpiries(String last) {
    return "ERR Only one of EX, PX, EXAT, PXAT or " + last + " arguments can be specified";
  }

  /** The text of the commands about the expiry of fields. */
  public static String unknownArgument(Bytes word) {
    return oneLine("ERR unknown argument: " + cut(word));
  }

  public static String prefixTooLong(int sizeBytes, int maxBytes) {
    return "ERR prefix of " + sizeBytes + " bytes is longer than the " + maxBytes + " allowed";
  }

  /** The text of EXPIRE and similar commands for a word that is not an option. */
  public static String unsupportedOption(Bytes word) {
    return oneLine("ERR Unsupported option " + cut(word));
  }

  /** @param allowed such as {@code 1 to 16} */
  public static String notAllowed(String option, Bytes word, String allowed) {
    return oneLine("ERR " + option + " " + cut(word) + " is not allowed, allowed is " + allowed);
  }

  /** @param reason names the word and the allowed values */
  public static String noLevel(String reason) {
    return oneLine("ERR " + reason);
  }

  public static String helloOption(Bytes word) {
    return oneLine("ERR Syntax error in HELLO option '" + cut(word) + "'");
  }

  public static String unrecognizedOption(Bytes word) {
    return oneLine("ERR Unrecognized option '" + cut(word) + "'");
  }

  /** @param attribute {@code lib-name} or {@code lib-ver} */
  public static String libraryAttribute(String attribute) {
    return "ERR " + attribute + " cannot contain spaces, newlines or special characters.";
  }

  public static String unknownUser(Bytes word) {
    return oneLine("ERR No such user '" + cut(word) + "'");
  }

  /** The text of the ACL commands. CLIENT KILL has another one. */
  public static String userNotFound(Bytes name) {
    return oneLine("ERR User '" + cut(name) + "' not found");
  }

  public static String commandNotFound(Bytes name) {
    return oneLine("ERR Command '" + cut(name) + "' not found");
  }

  public static String unknownCategory(Bytes name) {
    return oneLine("ERR Unknown category '" + cut(name) + "'");
  }

  /** @param fullName {@code get}, {@code config|get} */
  public static String noCommandPermission(String fullName) {
    return "NOPERM this user has no permissions to run the '" + fullName + "' command";
  }

  /** @param reason what the user may no longer do */
  public static String deniedAtExec(String reason) {
    return "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This "
        + "command is no longer allowed for the following reason: no permission to " + reason;
  }

  /** @param error the error that a client would get */
  public static String scriptDenied(String error) {
    return "ERR ACL failure in script: " + error.replaceFirst("^NOPERM ", "");
  }

  /** A client with RESP2 that listens to channels could take another reply for a message. */
  public static String whileListening(String fullName) {
    return "ERR Can't execute '" + fullName + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are "
        + "allowed in this context";
  }

  public static String unmatchedParenthesis(Bytes rule) {
    return oneLine("ERR Unmatched parenthesis in acl selector starting at '" + cut(rule) + "'.");
  }

  public static String userRule(Bytes rule, String reason) {
    return oneLine("ERR Error in ACL SETUSER modifier '" + cut(rule) + "': " + reason);
  }

  public static String unknownClientType(Bytes word) {
    return oneLine("ERR Unknown client type '" + cut(word) + "'");
  }

  public static String keyTooLong(int sizeBytes, int maxBytes) {
    return "ERR key of " + sizeBytes + " bytes is longer than the " + maxBytes + " allowed (client.max-key)";
  }

  public static String channelTooLong(int sizeBytes, int maxBytes) {
    return "ERR the channel has " + sizeBytes + " bytes; allowed: " + maxBytes;
  }

  private static String cut(Bytes word) {
    var out = new ByteArrayOutputStream();
    writeCut(word, CUT_BYTES, out);
    return out.toString(StandardCharsets.UTF_8);
  }

  /** Writes the word up to its first NUL, like C's {@code %.*s}. */
  private static void writeCut(Bytes word, int most, ByteArrayOutputStream out) {
    for (int i = 0; i < word.size() && i < most && word.at(i) != 0; i++) {
      out.write(word.at(i));
    }
  }

  private static String oneLine(String text) {
    return text.replace('\r', ' ').replace('\n', ' ');
  }
}
