"""The keys that an episode starts with, and the values that arguments take."""

import hashlib

INT_MAX = 2**63 - 1
# Only a damaged command selects the last one.
DATABASES = 4


def words(text):
    return text.split()


LONG = "long" * 40
# Some of these are numbers to strtod or strtoll, but not to Valkey.
NOT_NUMBERS = ["", "x", " 1", "1 ", "+1", "01", "-0", "-", "1.0", "1e2", "0x10", "1\0", "nan"]
LIMITS = [str(n) for n in (2**31 - 1, 2**31, -2**31, -2**31 - 1, 2**32, 2**53 + 1, 2**62, -2**62,
                           INT_MAX - 1, INT_MAX, INT_MAX + 1, -INT_MAX, -INT_MAX - 1, -INT_MAX - 2,
                           2**64 - 1, 2**64, INT_MAX // 1000, INT_MAX // 1000 + 1)]
INTEGERS = words("0 0 1 1 2 2 3 4 5 7 10 100 -1 -1 -2 -3 -100")
EDGE_INTEGERS = LIMITS + NOT_NUMBERS
DOUBLES = words("0 1 1 2 3 5 -1 -2 1.5 0.1 -2.5 10 3.0e3 inf -inf")
EDGE_DOUBLES = words("""-0 -0.0 +inf infinity -Infinity INF -nan 1e308 -1e308 1.7976931348623157e308
    1e309 1e-320 5e-324 1e-400 1e4000 1e5000 1e15 1e17 1e21 1e22 1e-5 1e-7 123456789012345678
    0.30000000000000004 .5 5. 1e 0x1p3 1,5 (1""") + EDGE_INTEGERS
MEMBERS = words("a b c d e 1 2 3")
TEXTS = MEMBERS + words("10 -5 1.5 hello") + ["hello world"]
EDGE_TEXTS = ["", "\0", "\xff\xfe", "a\r\nb", "a b", "A", LONG, LONG[:100], "-0", "inf", "007", "1e3",
              str(INT_MAX), str(-INT_MAX - 1)]
PATTERNS = words("* * a* ? [a-c] [^a]* *1 s* h? news*")
EDGE_PATTERNS = ["", "[", "[a", "[]", "[^]", "[c-a]", "[a-]", "\\", "\\a", "**", "*?*", "[\\]]", "A"]
PLACES = words("Palermo Catania Rome Syracuse")
CHANNELS = words("news sport news.eu")
IDS = words("1-0 1-1 2-0 2-5 3-0 4-0 5-0 9-9 0 1 2 3 20 0-0")
EDGE_IDS = words(f"""0-1 - + $ > (1-0 (0-0 (- (+ ( 1- -1 1-x 1-1-1 5-* 0-* 1-+1 01-01 {2**64 - 1}
    {2**64 - 1}-{2**64 - 1} ({2**64 - 1}-{2**64 - 1} 5-{2**64 - 1} {2**64 - 1}-* {2**64} 1-{2**64}
    """) + ["", " 1"]
# Far enough ahead that no run reaches them.
FUTURE_SECONDS = [40_000_000_000, 50_000_000_000, 60_000_000_000]
FUTURE_MS = [40_000_000_000_000, 50_000_000_000_499, 50_000_000_000_500, 60_000_000_000_999]

SCRIPTS = [
    "return {KEYS, ARGV}", "return redis.call('get', KEYS[1])", "return redis.pcall('incr', KEYS[1])",
    "return server.call('set', KEYS[1], ARGV[1])", "return tonumber(ARGV[1])", "return ARGV[1] + 1",
    "return {1, 2.9, -2.9, 'a', true, false, nil, 3}", "return {ok = ARGV[1]}", "return {err = ARGV[1]}",
    "return redis.error_reply(ARGV[1])", "return redis.status_reply(ARGV[1])", "error(ARGV[1])",
    "error({err = ARGV[1]})", "return {double = tonumber(ARGV[1])}", "return {big_number = ARGV[1]}",
    "return {map = {a = ARGV[1]}}", "return {set = {a = true}}", "redis.setresp(3) return {true, false}",
    "return {verbatim_string = {format = 'txt', string = ARGV[1]}}", "return redis.setresp(ARGV[1])",
    "return redis.sha1hex(ARGV[1])", "return cjson.encode(ARGV)", "return cjson.decode(ARGV[1])",
    "return cmsgpack.pack(tonumber(ARGV[1]), ARGV)", "return bit.tohex(ARGV[1])",
    "return struct.pack('>i4', ARGV[1])", "return redis.call('echo', tonumber(ARGV[1]))",
    "return redis.call()", "return redis.call('nosuch')", "return redis.call('get')",
    "return redis.call('get', {})", "return redis.call('multi')", "return undefined", "x = 1", "return (",
    "return redis.acl_check_cmd('get', KEYS[1])", "", "#!lua\nreturn 1", "#!nosuch\nreturn 1",
    "#!lua flags=no-writes\nreturn redis.call('del', KEYS[1])", "#!lua flags=nosuch\nreturn 1",
    "#!lua name=x\nreturn 1", "#!lua",
]
# Each runs the command in its arguments, so that its reply is converted to Lua and back.
RELAYS = ["return redis.call(unpack(ARGV))", "return {redis.pcall(unpack(ARGV))}",
          "redis.setresp(3) return redis.call(unpack(ARGV))"]
LOADED_SCRIPTS = SCRIPTS[:4]
DIGESTS = [hashlib.sha1(script.encode()).hexdigest() for script in SCRIPTS[:6]]
LIBRARIES = [
    "#!lua name=first\nredis.register_function('echo', function(keys, args) return {keys, args} end)\n"
    "redis.register_function{function_name = 'read', description = 'text', flags = {'no-writes'},"
    " callback = function(keys) return redis.call('get', keys[1]) end}",
    "#!lua name=second\nserver.register_function('write',"
    " function(keys, args) return server.call('set', keys[1], args[1]) end)",
    "#!lua name=third\nredis.register_function('echo', function() error('failed') end)",
]
BAD_LIBRARIES = ["", "return 1", "#!lua\nreturn 1", "#!lua name=empty\nreturn 1", "#!lua name=a-b\n",
                 "#!nosuch name=x\n", "#!lua name=x y=z\n", "#!lua name=x\n(", "#!lua name=x",
                 "#!lua name=x name=y\n", "#!lua name=x\nredis.call('ping')",
                 "#!lua name=x\nredis.register_function('a-b', function() end)",
                 "#!lua name=x\nredis.register_function('f')"]
ACL_RULES = words("""on on off nopass >secret <secret resetpass ~* ~s* %R~h* %W~l* allkeys resetkeys &*
    &news allchannels resetchannels +@all +@all -@all +@read -@write +get -set +client|id -client|id
    allcommands nocommands reset clearselectors db=0 db=1,2 alldbs resetdbs""") + ["(+get ~s1)"]
BAD_ACL_RULES = words("+nosuch +@nosuch #abc !abc % %X~a ( ) + db= db=x db=99 +get| +get|a") + [""]

# By the group of the commands that work on them.
KEYS = {
    "string": words("s1 s2 counter float"), "bitmap": words("s1 s2 bits"),
    "hash": words("h1 h2"), "list": words("l1 l2 numbers"), "set": words("set1 set2 set3 integers"),
    "sorted-set": words("z1 z2 z3 lex"), "geo": words("places"), "stream": words("x1 x2"),
    "hyperloglog": words("hll1 hll2"),
}
MISSING_KEYS = ["new1", "new2", ""]
ALL_KEYS = sorted({key for keys in KEYS.values() for key in keys})
# FIXTURE cannot create these, as Valkey 9.1 lacks the type.
KEYS["pathhash"] = words("p1 p2")

# LONG keeps Valkey from using its compact encodings, which have their own code.
FIXTURE = [words(line) for line in f"""
    MSET s1 hello s2 yellow counter 10 float 1.5 bits \xff\xf0\x00\x01 w_a 3 w_b 1 w_c 2 w_1 9 w_2 8
    PEXPIREAT s2 {FUTURE_MS[0]}
    HSET h1 a 1 b 2.5 c text
    HSET h2 a 5 d {INT_MAX} e {LONG}
    HPEXPIREAT h2 {FUTURE_MS[1]} FIELDS 2 a d
    HSET o_a f 2
    RPUSH l1 a b c a b a
    RPUSH l2 d
    RPUSH numbers 3 1 2 10 -5 1.5
    SADD set1 a b c 1
    SADD set2 c d
    SADD set3 a 2 {LONG}
    SADD integers 3 1 2
    ZADD z1 1 a 2 b 2 c 3.5 d
    ZADD z2 -inf a 0 c 5 1 inf e
    ZADD z3 2 {LONG} -0 a 0.1 b 1e308 c
    ZADD lex 0 a 0 b 0 c 0 d 0 e
    GEOADD places 13.361389 38.115556 Palermo 15.087269 37.502669 Catania 12.5 41.9 Rome
    XADD x1 1-0 a 1
    XADD x1 1-1 a 2 b 3
    XADD x1 2-0 c 4
    XADD x1 3-0 a 5
    XGROUP CREATE x1 g1 0
    XREADGROUP GROUP g1 c1 COUNT 2 STREAMS x1 >
    XGROUP CREATE x2 g1 $ MKSTREAM
    PFADD hll1 a b c
    PFADD hll2 c d""".strip().splitlines()]
FIXTURE += [["SCRIPT", "LOAD", script] for script in LOADED_SCRIPTS]
FIXTURE += [["FUNCTION", "LOAD", LIBRARIES[0]], words("ACL SETUSER alice on >secret ~* &* +@all")]

SCORE_BOUNDS = (DOUBLES + words("(1 (2 (0 -inf +inf +inf"), EDGE_DOUBLES + words("( (inf (-inf ((1 [1 (x"))
LEX_BOUNDS = (words("- + - + [a [b (b [c (d [e"), words("[ ( a -a +a [\xff (\0") + [""])
BY_TYPE = {"integer": (INTEGERS, EDGE_INTEGERS), "double": (DOUBLES, EDGE_DOUBLES),
           "pattern": (PATTERNS, EDGE_PATTERNS), "string": (TEXTS, EDGE_TEXTS)}

# (arguments, usual values, edge values). An argument is `name`, or `scope:name` where the scope is
# a command or a group. The most specific entry applies, and without one the argument's type does.
_BY_NAME = [
    ("field member member1 member2 pivot", MEMBERS, EDGE_TEXTS),
    ("unix-time-seconds", [*map(str, FUTURE_SECONDS), "1"], ["0", "-1", *EDGE_INTEGERS]),
    ("unix-time-milliseconds", [*map(str, FUTURE_MS), "1"], ["0", "-1", *EDGE_INTEGERS]),
    ("seconds milliseconds ttl ex px", words("1 1 10 100 100 0"), ["-1", *EDGE_INTEGERS]),
    ("count limit", words("0 1 1 2 2 3 10 -1 -3"), EDGE_INTEGERS),
    ("db destination-db select:index index1 index2", words("0 0 0 1 2"), ["4", "-1", *EDGE_INTEGERS]),
    ("cursor", ["0"], ["1", "-1", *EDGE_INTEGERS]),
    ("scan:type", words("string hash list set zset stream"), ["", "ZSET", "none", "nosuch"]),
    ("by-pattern get-pattern", words("w_* o_*->f nosort # missing_*"), ["", "*", "o_*->", "w_*->f", "h*->a"]),
    ("bit setbit:value", ["0", "1"], ["2", "-1", *EDGE_INTEGERS]),
    ("encoding", words("u1 u4 u8 i5 i8 i16 u63 i64"), words("u64 i65 i0 u0 I8 U8 i u i-1 i08 x8") + [""]),
    ("bitfield:offset bitfield_ro:offset", words("0 1 7 8 100 #0 #1 #3"), ["#", "#-1", "-1", f"#{2**62}", *EDGE_INTEGERS]),
    ("bitfield:value bitfield:increment", INTEGERS + words("127 128 255 -129") + LIMITS, NOT_NUMBERS),
    ("lowerbound upperbound", INTEGERS, EDGE_DOUBLES + DOUBLES),
    ("zincrby:increment weight", DOUBLES, EDGE_DOUBLES),
    ("sorted-set:min sorted-set:max", *SCORE_BOUNDS),
    *((f"{name}:min {name}:max", *LEX_BOUNDS)
      for name in words("zlexcount zrangebylex zrevrangebylex zremrangebylex")),
    ("geo:member geo:member1 geo:member2", PLACES, MEMBERS + EDGE_TEXTS),
    ("longitude", words("13 14.5 15 15.3 12"), words("180 -180 180.1 179.99") + EDGE_DOUBLES),
    ("latitude", words("37 38 38.5 42 36"), words("85.05112878 -85.05112878 85.06 90") + EDGE_DOUBLES),
    ("radius width height", words("0 100 200 500 200000 1000000"), ["-1", *EDGE_DOUBLES]),
    ("pfdebug:subcommand", words("GETREG DECODE ENCODING TODENSE"), ["nosuch"]),
    ("stream:id last-id lastid max-deleted-id", IDS, EDGE_IDS),
    ("xadd:id", words("3-1 4-0 5-0 5-* 9-9 9-* 20 30-1 40-*"), IDS + EDGE_IDS),
    ("xread:id", IDS + ["$", "+"], EDGE_IDS),
    ("xreadgroup:id", words("> > > 0 1-0"), IDS + EDGE_IDS),
    ("stream:start", IDS[:4] + words("- - - (1-0"), IDS + EDGE_IDS),
    ("stream:end", IDS + words("+ + + + + + (3-0"), EDGE_IDS),
    ("threshold", words("0 1 2 3 10 2-0"), EDGE_IDS + EDGE_INTEGERS),
    ("group", words("g1 g1 g1 g2"), ["", "G1"]),
    ("consumer", words("c1 c2"), ["", LONG]),
    ("min-idle-time", words("0 0 0 1 -1"), EDGE_INTEGERS),
    ("channel shardchannel", CHANNELS, EDGE_TEXTS),
    ("script", SCRIPTS, EDGE_TEXTS),
    ("sha1", DIGESTS, [DIGESTS[0].upper(), DIGESTS[0][:39], "f" * 40, ""]),
    ("scripting:arg", TEXTS, EDGE_TEXTS + EDGE_DOUBLES),
    ("function", words("echo read write"), ["ECHO", "nosuch", ""]),
    ("function-code", LIBRARIES, BAD_LIBRARIES),
    ("library-name library-name-pattern", words("first second third"), ["FIRST", *PATTERNS, ""]),
    ("engine", ["lua"], ["LUA", "nosuch"]),
    ("protover", ["2", "3"], ["1", "4", *EDGE_INTEGERS]),
    ("username not-username", words("alice alice bob"), ["", "a b", "ALICE"]),
    ("rolename", words("reader writer"), ["", "a b"]),
    ("password", ["secret"], ["wrong", ""]),
    ("rule", ACL_RULES, BAD_ACL_RULES),
    ("category", words("string hash geo pubsub blocking transaction"), ["nosuch", "@read", "READ", ""]),
    ("client-id not-client-id", ["<id>", "999999999"], ["0", "-1", *EDGE_INTEGERS]),
    ("capability capa not-capa", ["redirect", "r"], ["nosuch", ""]),
    ("flags not-flags", words("N x t P e T"), ["?", "", "NN"]),
    ("ip not-ip", ["127.0.0.1", "192.0.2.1"], [""]),
    ("prefix", words("s h s1 z"), [""]),
    ("event", ["command"], ["nosuch", ""]),
]
BY_NAME = {name: (usual, edge) for names, usual, edge in _BY_NAME for name in names.split()}
