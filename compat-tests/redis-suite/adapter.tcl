# Redis's tests run once for each of its encodings in memory, and choose one with CONFIG SET. Torc has one encoding, and
# no such parameters. So this file keeps them in the test's process. All other commands go to the server.

rename r rOfServer
set ::encodingParameters {}

proc r {args} {
    lassign $args command action name value
    if {![string equal -nocase $command config] || ![regexp {^(hash|set|zset|list|stream-node)-(max|compress)-} $name]} {
        return [rOfServer {*}$args]
    }
    if {[string equal -nocase $action set]} {
        dict set ::encodingParameters $name $value
        return OK
    }
    list $name [expr {[dict exists $::encodingParameters $name] ? [dict get $::encodingParameters $name] : 128}]
}

# Since 7.2, Redis prints the shortest form of a double. The tests compare it with the form that Tcl prints.
set tcl_precision 0

# Tests count the clients that wait. A test that fails does not close its clients, and a node needs some milliseconds to
# end the wait of a closed one. So each test ends with that.
rename test testAlone

proc test {args} {
    set failedBefore $::num_failed
    uplevel 1 [list testAlone {*}$args]
    if {$::num_failed > $failedBefore} {
        rOfServer client kill type normal
    }
    set observer [redis $::host $::port]
    for {set i 0} {$i < 100 && ![string match *blocked_clients:0* [$observer info clients]]} {incr i} {
        after 10
    }
    $observer close
}
