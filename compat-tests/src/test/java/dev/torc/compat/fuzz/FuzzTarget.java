package dev.torc.compat.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** A parser that must read or refuse any input. Jazzer calls {@link #fuzzerTestOneInput}. */
public enum FuzzTarget {
  RESP,
  DUMP,
  PEER,
  JSON,
  LUA,
  CJSON,
  CMSGPACK;

  private static FuzzTarget chosen;

  /** Throws if the parser breaks a law, or throws anything but its own refusal. */
  void check(byte[] input) {
    switch (this) {
      case RESP -> ClientInput.checkCommands(input);
      case DUMP -> ClientInput.checkDump(input);
      case PEER -> PeerInput.check(input);
      case JSON -> JsonInput.check(input);
      case LUA -> ScriptText.checkLua(input);
      case CJSON -> ScriptText.checkJson(input);
      case CMSGPACK -> ScriptText.checkMessagePack(input);
    }
  }

  List<byte[]> seeds() {
    return switch (this) {
      case RESP -> ClientInput.commands();
      case DUMP -> ClientInput.dumps();
      case PEER -> PeerInput.frames();
      case JSON -> JsonInput.seeds();
      case LUA -> ScriptText.lua();
      case CJSON -> ScriptText.json();
      case CMSGPACK -> ScriptText.messagePack();
    };
  }

  private static FuzzTarget named(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT));
  }

  public static void fuzzerInitialize(String[] arguments) {
    chosen = named(arguments[0]);
  }

  public static void fuzzerTestOneInput(byte[] input) {
    chosen.check(input);
  }

  /** Writes the seeds of a target into a directory. */
  public static void main(String[] arguments) throws IOException {
    var directory = Files.createDirectories(Path.of(arguments[1]));
    var seeds = named(arguments[0]).seeds();
    for (int i = 0; i < seeds.size(); i++) {
      Files.write(directory.resolve("seed-" + i), seeds.get(i));
    }
  }
}
