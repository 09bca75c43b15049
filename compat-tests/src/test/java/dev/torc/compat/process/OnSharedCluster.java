package dev.torc.compat.process;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** The class uses the {@link SharedCluster}. The build runs all classes with this tag in one process. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("shared")
@ExtendWith(SharedCluster.class)
public @interface OnSharedCluster {
}
