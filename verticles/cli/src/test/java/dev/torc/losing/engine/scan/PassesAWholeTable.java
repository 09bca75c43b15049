package dev.torc.losing.engine.scan;

import dev.torc.engine.table.Table;
import dev.torc.engine.table.TableCursor;
import dev.torc.engine.table.Tables;

final class PassesAWholeTable {
  TableCursor open(Tables tables) {
    return tables.iterate(Table.RECORDS);
  }
}
