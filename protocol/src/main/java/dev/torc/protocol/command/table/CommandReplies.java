package dev.torc.protocol.command.table;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.TableCommand;
import dev.torc.protocol.command.TableCommand.NameFilter;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.spec.ArgumentGrammar;
import dev.torc.protocol.command.spec.ArgumentSpec;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeySpec;
import dev.torc.protocol.command.spec.KeyUse;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The replies of the <a href="https://redis.io/commands/command">COMMAND</a> family, built from the table. They have
 * the form of Redis 7.
 */
public final class CommandReplies {
  /** A name of a few bytes has a description of many KB. */
  private static final int MOST_NAMES = 1_000;

  private CommandReplies() {}

  public static RespValue reply(TableCommand command) {
    return switch (command) {
      case TableCommand.All all -> infos(CommandTable.commands());
      case TableCommand.Count count -> RespValue.integer(CommandTable.commands().size());
      case TableCommand.Info info when info.names().size() > MOST_NAMES -> tooMany(info.names());
      case TableCommand.Docs docs when docs.names().size() > MOST_NAMES -> tooMany(docs.names());
      case TableCommand.Info info -> info.names().isEmpty() ? infos(CommandTable.commands()) : infosOf(info.names());
      case TableCommand.Docs docs -> docs(docs.names());
      case TableCommand.Names names -> names(names.filter());
      case TableCommand.GetKeys getKeys -> getKeys(getKeys.words());
      case TableCommand.GetKeysAndFlags asked -> keysAndFlags(asked.words());
    };
  }

  private static RespValue tooMany(List<Bytes> names) {
    return ErrorCode.ERR.error(names.size() + " names of commands; allowed: " + MOST_NAMES);
  }

  private static RespValue infos(List<CommandSpec> specs) {
    return RespValue.array(specs.stream().map(CommandReplies::info).toList());
  }

  private static RespValue infosOf(List<Bytes> names) {
    var made = new TreeMap<String, RespValue>();
    return RespValue.array(names.stream().map(CommandTable::findFullName)
        .map(spec -> spec == null ? RespValue.NIL : made.computeIfAbsent(spec.name(), first -> info(spec))).toList());
  }

  /** Ten entries: name, arity, flags, first key, last key, step, categories, tips, key specifications, subcommands. */
  static RespValue info(CommandSpec spec) {
    var keys = spec.keys().withoutCount();
    return RespValue.array(RespValue.bulk(spec.name()), RespValue.integer(spec.arity()), words(spec.flags()),
        RespValue.integer(keys.first()), RespValue.integer(keys.last()), RespValue.integer(keys.step()),
        words(spec.categories()), new RespValue.SetReply(spec.tips().stream().map(RespValue::bulk).toList()),
        new RespValue.SetReply(spec.keySpecs().stream().map(KeySpec::reply).toList()),
        spec.isContainer() ? infos(spec.subcommands()) : new RespValue.SetReply(List.of()));
  }

  private static RespValue words(List<String> words) {
    return new RespValue.SetReply(words.stream().map(RespValue::simple).toList());
  }

  private static RespValue bulks(List<String> texts) {
    return RespValue.array(texts.stream().map(RespValue::bulk).toList());
  }

  private static RespValue docs(List<Bytes> names) {
    return docsOf(names.isEmpty()
        ? CommandTable.commands()
        : names.stream().map(CommandTable::findFullName).filter(Objects::nonNull).toList());
  }

  private static RespValue docsOf(List<CommandSpec> specs) {
    var docs = new RespMap();
    var made = new TreeMap<String, RespValue>();
    specs.forEach(spec -> docs.put(spec.name(), made.computeIfAbsent(spec.name(), first -> doc(spec))));
    return docs.build();
  }

  private static RespValue doc(CommandSpec spec) {
    var doc = new RespMap().put("summary", spec.summary()).put("since", spec.since()).put("group", spec.group())
        .put("complexity", spec.complexity());
    var arguments = ArgumentGrammar.parse(spec.grammar());
    if (!arguments.isEmpty()) {
      doc.put("arguments", RespValue.array(arguments.stream().map(ArgumentSpec::reply).toList()));
    }
    if (spec.isContainer()) {
      doc.put("subcommands", docsOf(spec.subcommands()));
    }
    return doc.build();
  }

  private static RespValue names(NameFilter filter) {
    var matcher = new GlobMatcher();
    return matcher.orError(bulks(CommandTable.withSubcommands().stream().filter(spec -> isListed(spec, filter, matcher))
        .map(CommandSpec::name).toList()));
  }

  private static boolean isListed(CommandSpec spec, NameFilter filter, GlobMatcher matcher) {
    return switch (filter) {
      case NameFilter.Everything everything -> true;
      case NameFilter.Module module -> false;
      case NameFilter.AclCategory category -> spec.categories().contains("@" + Words.lower(category.name()));
      case NameFilter.Pattern pattern -> matcher.matchesAnyCase(pattern.glob(), Bytes.of(spec.name()));
    };
  }

  private static RespValue getKeys(List<Bytes> words) {
    var spec = CommandTable.find(words);
    if (spec == null) {
      return RespValue.error(Errors.INVALID_COMMAND);
    }
    if (spec.keys().isNone()) {
      return RespValue.error(Errors.NO_KEY_ARGUMENTS);
    }
    if (!spec.accepts(words.size())) {
      return RespValue.error(Errors.GETKEYS_ARITY);
    }
    // Their destination has no fixed place.
    var keys = List.of("sort", "georadius", "georadiusbymember").contains(spec.name())
        ? spec.keyUses(words).stream().filter(use -> !use.isPattern()).map(use -> words.get(use.at())).toList()
        : spec.keys().keys(words);
    return keys.isEmpty() ? RespValue.error(Errors.GETKEYS_ARGUMENTS) : RespValue.bulks(keys);
  }

  private static RespValue keysAndFlags(List<Bytes> words) {
    if (getKeys(words) instanceof RespValue.Error error) {
      return error;
    }
    var spec = CommandTable.find(words);
    var keys = new ArrayList<RespValue>();
    if (spec.keySpecs().stream().allMatch(it -> it.keys().isPresent() && !it.flags().contains("variable_flags"))) {
      spec.keySpecs().stream().filter(it -> !it.flags().contains("not_key")).forEach(it -> it.keys().orElseThrow()
          .keys(words).forEach(key -> keys.add(RespValue.array(RespValue.bulk(key), words(it.flags())))));
    } else {
      spec.keyUses(words).stream().filter(use -> !use.isPattern())
          .forEach(use -> keys.add(RespValue.array(RespValue.bulk(words.get(use.at())), words(flags(use)))));
    }
    return keys.isEmpty() ? RespValue.error(Errors.NO_KEY_ARGUMENTS) : RespValue.array(keys);
  }

  /** For a command whose options decide what happens to a key. */
  private static List<String> flags(KeyUse use) {
    if (!use.isWritten()) {
      return List.of("RO", "access");
    }
    return use.isRead() ? List.of("RW", "access", "update") : List.of("OW", "update");
  }
}
