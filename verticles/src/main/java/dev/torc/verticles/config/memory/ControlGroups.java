package dev.torc.verticles.config.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The memory limits of Linux's control groups. Java reports only the limit of the process's own group, but that of a
 * parent applies too, such as the limit of a slice of systemd.
 */
public final class ControlGroups {

  private ControlGroups() {}

  /**
   * The lowest limit of this process's groups and their parents, or {@link Long#MAX_VALUE}.
   *
   * @param root the root of the file system
   */
  public static long limitBytes(Path root) {
    long lowest = Long.MAX_VALUE;
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      // number:controllers:group. Version 2 names no controller.
      String[] fields = line.split(":", 3);
      if (fields[1].isEmpty()) {
        lowest = Math.min(lowest, limitBytes(root.resolve("sys/fs/cgroup"), fields[2], "memory.max"));
      } else if (List.of(fields[1].split(",")).contains("memory")) {
        lowest = Math.min(lowest, limitBytes(root.resolve("sys/fs/cgroup/memory"), fields[2], "memory.limit_in_bytes"));
      }
    }
    return lowest;
  }

  /** A container may see its own group at the mount point, whatever the path of the group says. */
  private static long limitBytes(Path mount, String group, String file) {
    long lowest = Long.MAX_VALUE;
    for (Path level = mount.resolve(group.substring(1)); level.startsWith(mount); level = level.getParent()) {
      for (String limit : lines(level.resolve(file))) {
        if (limit.matches("[0-9]{1,18}")) {
          lowest = Math.min(lowest, Long.parseLong(limit));
        }
      }
    }
    return lowest;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException absent) {
      return List.of();
    }
  }
}
