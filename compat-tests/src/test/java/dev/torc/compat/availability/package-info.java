/**
 * Real nodes keep their data and serve clients while nodes die, lose their disks, are isolated or are upgraded.
 */
package dev.torc.compat.availability;
