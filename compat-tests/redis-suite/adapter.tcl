# Redis's tests run once for each of its encodings in memory, and choose one with CONFIG SET. Torc has one encoding, and
# no such parameters. So this file keeps them in the test's process. All other commands go to the server.

rename r rOfServer
set ::encodingParameters {}

proc r {args} {
    lassign $args command action name value
    if {![string equal -nocase $command config] || ![regexp {^(hash|set|zset|list)-(max|compress)-} $name]} {
        return [rOfServer {*}$args]
    }
    if {[string equal -nocase $action set]} {
        dict set ::encodingParameters $name $value
        return OK
    }
    list $name [expr {[dict exists $::encodingParameters $name] ? [dict get $::encodingParameters $name] : 128}]
}
