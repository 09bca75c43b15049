package dev.torc.cli;

import dev.torc.cli.local.NodeLauncher;
import dev.torc.cli.local.ProgramName;
import dev.torc.cli.node.JavaOptions;
import dev.torc.cli.node.JoinCommand;
import dev.torc.cli.node.NodeCommand;
import dev.torc.cli.node.NodeStarter;
import dev.torc.cli.node.RehearseCommand;
import dev.torc.cli.node.ReplaceCommand;
import dev.torc.cli.profile.ProfileCommand;
import dev.torc.cli.remote.BackupCommand;
import dev.torc.cli.remote.BackupsCommand;
import dev.torc.cli.remote.HotCommand;
import dev.torc.cli.remote.LeaveCommand;
import dev.torc.cli.remote.OkToStopCommand;
import dev.torc.cli.remote.RemoveCommand;
import dev.torc.cli.remote.ReplicasCommand;
import dev.torc.cli.remote.StatusCommand;
import dev.torc.cli.remote.TopologyCommand;
import dev.torc.cli.remote.WeightCommand;
import dev.torc.cli.transfer.ImportCommand;
import dev.torc.cli.transfer.export.ExportCommand;
import dev.torc.verticles.NodeLife;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.start.StartException;
import dev.torc.verticles.transfer.TransferException;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The entry point of the process. A refused value or an expected failure is one line on standard error, with exit code
 * 1.
 */
@Command(name = "torc", versionProvider = Main.Version.class, mixinStandardHelpOptions = true,
    description = "A leaderless, durable key-value store for Redis clients.", subcommands = HelpCommand.class,
    synopsisSubcommandLabel = "COMMAND", footer = {
        "", "From a checkout, ${COMMAND-FULL-NAME} sim SEED replays one seed of the simulation and prints its trace."})
public final class Main implements Runnable {

  @CommandLine.Spec
  private CommandLine.Model.CommandSpec spec;

  private Main() {}

  public static void main(String[] arguments) {
    if (arguments.length > 0 && arguments[0].equals(JavaOptions.COMMAND)) {
      JavaOptions.print(arguments);
      return;
    }
    followHostNames();
    NodeStarter starter = config -> NodeLife.start(config).map(node -> node::stop);
    Map<String, String> environment = System.getenv();
    var launcher = NodeLauncher.ofThisProcess(Main.class, environment);
    System.exit(commandLine(starter, launcher, environment, arguments).execute(arguments));
  }

  /**
   * By default, Java caches each address for 30 s and each failed lookup for 10 s. The system's resolver has its own
   * cache, which follows the name server.
   */
  private static void followHostNames() {
    Security.setProperty("networkaddress.cache.ttl", "0");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
  }

  static CommandLine commandLine(NodeStarter starter, NodeLauncher launcher, Map<String, String> environment,
      String... arguments) {
    var all = List.<Object>of(new UpCommand(launcher, environment), new DownCommand(), new StatusCommand(),
        new OkToStopCommand(), new HotCommand(), new PartitionCommand(), new HealCommand(),
        new NodeCommand(starter, environment), new RehearseCommand(starter), new JoinCommand(starter, environment),
        new ReplaceCommand(starter, environment), new LeaveCommand(), new RemoveCommand(), new WeightCommand(),
        new ReplicasCommand(), new TopologyCommand(), new CertificatesCommand(), new CheckConfigCommand(),
        new GenerateCompletion(), new BackupCommand(), new BackupsCommand(), new RestoreCommand(),
        new ImportCommand(starter), new ExportCommand(starter), new ProfileCommand());
    var root = new CommandLine(new Main()).setCommandName(ProgramName.asCalled());
    needed(all, arguments.length == 0 ? "" : arguments[0]).forEach(root::addSubcommand);
    return root.setUsageHelpAutoWidth(true).setExecutionStrategy(Main::run).setParameterExceptionHandler(Main::refuse)
        .setExecutionExceptionHandler(Main::fail);
  }

  /**
   * Picocli reads the options of each command that it gets, which delays the start. Only the help, the completion and
   * the archive of classes need all commands.
   */
  private static List<Object> needed(List<Object> all, String name) {
    var named = all.stream().filter(it -> !(it instanceof GenerateCompletion || it instanceof RehearseCommand))
        .filter(it -> it.getClass().getAnnotation(Command.class).name().equals(name)).toList();
    return named.isEmpty() ? all : named;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  /** Picocli accepts an unknown command if --help is also given. */
  private static int run(ParseResult parsed) {
    if (!parsed.unmatched().isEmpty()) {
      throw new UnmatchedArgumentException(parsed.commandSpec().commandLine(), parsed.unmatched());
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  private static int refuse(ParameterException wrong, String[] arguments) {
    CommandLine command = wrong.getCommandLine();
    if (command.getParent() == null && wrong instanceof UnmatchedArgumentException unmatched
        && !unmatched.isUnknownOption()) {
      command.getErr().println("torc: COMMAND = " + oneLine(unmatched.getUnmatched().getFirst())
          + " is not allowed; allowed: " + commands(command));
      return 1;
    }
    command.getErr()
        .println(
            "torc: " + oneLine(wrong.getMessage()) + " (see " + command.getCommandSpec().qualifiedName() + " --help)");
    return 1;
  }

  private static String commands(CommandLine root) {
    return root.getSubcommands().entrySet().stream()
        .filter(subcommand -> !subcommand.getValue().getCommandSpec().usageMessage().hidden()).map(Map.Entry::getKey)
        .collect(Collectors.joining(", "));
  }

  private static int fail(Exception failure, CommandLine command, ParseResult parsed) throws Exception {
    if (failure instanceof ConfigException || failure instanceof StartException
        || failure instanceof TransferException || failure instanceof BackupException) {
      command.getErr().println("torc: " + oneLine(failure.getMessage()));
      return 1;
    }
    throw failure;
  }

  private static String oneLine(String text) {
    return String.valueOf(text).replaceAll("\\s*\\R\\s*", " ");
  }

  /** Reads the version from the manifest of the jar. */
  static final class Version implements IVersionProvider {

    @Override
    public String[] getVersion() {
      String version = Main.class.getPackage().getImplementationVersion();
      return new String[] {"torc " + (version == null ? "development" : version) + " on Java " + Runtime.version()};
    }
  }
}
