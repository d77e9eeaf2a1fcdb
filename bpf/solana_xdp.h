/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The interface between the filter and its loader, explained in README.md. The loader mirrors this file in C#, and every offset
 * that it relies on is asserted at the end. Increase SLW_LAYOUT_VERSION when you change a layout or number here, so that a loader
 * never reads pinned maps with a different layout.
 */
#ifndef SLIPWAY_SOLANA_XDP_H
#define SLIPWAY_SOLANA_XDP_H

#include <linux/types.h>

#define SLW_LAYOUT_MAGIC   0x534c5758u /* "SLWX" */
#define SLW_LAYOUT_VERSION 10u
#define SLW_LAYOUT	   (((__u64)SLW_LAYOUT_MAGIC << 32) | SLW_LAYOUT_VERSION)

/* The default of zero passes everything, so an unconfigured program has no effect. */
enum slw_mode {
	SLW_MODE_OFF = 0,
	SLW_MODE_OBSERVE = 1,
	SLW_MODE_ENFORCE = 2,
};

/* The flags in slw_load, which the loader sets before the program is verified. */
enum slw_load_flag {
	SLW_LOAD_TRACE = 1,	       /* store the last verdict in slw_config, for tests */
	SLW_LOAD_WITHOUT_METADATA = 2, /* SLW_MARK_METADATA does nothing */
	SLW_LOAD_WITHOUT_SAMPLES = 4,  /* slw_events stays empty */
	SLW_LOAD_WITHOUT_QUARANTINE = 8,    /* quarantine_cpus counts as 0 */
	SLW_LOAD_WITHOUT_NEXT = 16,    /* no other program follows this one, so slw_next_* is not tried */
};

/* What a local port is for: a byte per port and protocol in the port table. */
enum slw_role {
	SLW_ROLE_NONE = 0, /* not guarded: passes at once */
	SLW_ROLE_GOSSIP = 1,
	SLW_ROLE_TVU = 2,      /* shreds by turbine */
	SLW_ROLE_TPU = 3,      /* transactions over plain UDP, forwards too */
	SLW_ROLE_TPU_QUIC = 4, /* a QUIC server that never dials from this port */
	SLW_ROLE_VOTE = 5,     /* votes over plain UDP */
	SLW_ROLE_REPAIR = 6,   /* repair client: shreds with a nonce, pings */
	SLW_ROLE_SERVE_REPAIR = 7,
	SLW_ROLE_RPC = 8,
	SLW_ROLE_QUIC = 9,     /* QUIC that also dials from this port */
	SLW_ROLE_GUARDED = 10, /* limits only, content unknown */
	SLW_ROLE_FRAGMENT = 11, /* has no port; used to rate-limit non-initial fragments */
	SLW_ROLE_MAX = 12,
};

/* The class of a source address. An empty peer slot has class zero. */
enum slw_class {
	SLW_CLASS_UNKNOWN = 0,
	SLW_CLASS_KNOWN = 1, /* in gossip, or named by the operator, without stake */
	SLW_CLASS_STAKED = 2,
	SLW_CLASS_BANNED = 3,
	SLW_CLASS_OWN = 4,	/* this node's own addresses, which as a source are spoofed */
	SLW_CLASS_OPERATOR = 5, /* never dropped, but treated as a peer on the validator's UDP ports */
	SLW_CLASS_NODE = 6,	/* nodes of the same cluster, treated like operators */
	SLW_CLASS_MAX = 8,
};

/* Counters and rate limits distinguish four groups. Within SPECIAL, the reason identifies the class. */
enum slw_group {
	SLW_GROUP_UNKNOWN = 0,
	SLW_GROUP_KNOWN = 1,
	SLW_GROUP_STAKED = 2,
	SLW_GROUP_SPECIAL = 3,
	SLW_GROUP_MAX = 4,
};

enum slw_verdict {
	SLW_PASS = 0,
	SLW_DROP = 1,
	SLW_WOULD_DROP = 2, /* passed because the drop is not enforced: see is_enforced */
	SLW_QUARANTINE = 3,	    /* handed to another CPU */
};

/*
 * The reason for a verdict. Reasons below SLW_REASON_DROPS pass, reasons below SLW_REASON_QUARANTINES drop (or would drop), and
 * the rest quarantine. Drops from SLW_REASON_LEARNT on depend on data from the agent, so a stale heartbeat suspends them.
 */
enum slw_reason {
	SLW_NOT_IP = 0,	       /* neither IPv4 nor IPv6, or no room for their header */
	SLW_NOT_OURS = 1,      /* destination is not an own address */
	SLW_NOT_GUARDED = 2,   /* no TCP or UDP port with a role */
	SLW_FRAGMENT_REST = 3, /* later fragment: carries no port */
	SLW_ACCEPTED = 4,
	SLW_ESTABLISHED = 5, /* TCP beyond the first SYN, QUIC beyond Initial */
	SLW_FROM_OPERATOR = 6,
	SLW_FROM_NODE = 7,
	SLW_PROTECTED_PORT = 8, /* Talos, Kubernetes, etcd, kubelet, Cilium */

	SLW_REASON_DROPS = 10,
	SLW_IP_HEADER = 10,  /* version, header length or total length impossible */
	SLW_IPV6_CHAIN = 11, /* extension headers: too many, or beyond the packet */
	SLW_MARTIAN = 12,    /* source that cannot exist on a wire */
	SLW_LAND = 13,	     /* source equals destination */
	SLW_OWN_SOURCE = 14,
	SLW_BANNED = 15,
	SLW_FRAGMENT = 16,  /* Solana never fragments */
	SLW_L4_LENGTH = 17, /* UDP or TCP lengths impossible */
	SLW_PORT_ZERO = 18,
	SLW_SOURCE_PORT = 19, /* UDP from a port below 1024: a reflector */
	SLW_TCP_FLAGS = 20,

	SLW_REASON_LEARNT = 22,
	SLW_GOSSIP_TAG = 22,
	SLW_GOSSIP_SIZE = 23,
	SLW_GOSSIP_COUNT = 24,	/* more values or prunes than the protocol has */
	SLW_GOSSIP_ORIGIN = 25, /* prune whose sender differs from its signer */
	SLW_SHRED_SIZE = 26,
	SLW_SHRED_VARIANT = 27,
	SLW_SHRED_INDEX = 28,
	SLW_SHRED_VERSION = 29,
	SLW_REPAIR_TAG = 30,
	SLW_REPAIR_SIZE = 31,
	SLW_REPAIR_RECIPIENT = 32, /* addressed to another identity */
	SLW_QUIC_HEADER = 33,
	SLW_QUIC_INITIAL_SIZE = 34,
	SLW_TRANSACTION = 35,
	SLW_SOURCE_LIMIT = 36,
	SLW_CLASS_LIMIT = 37,

	SLW_REASON_QUARANTINES = 38,
	SLW_QUARANTINE_SOURCE = 38, /* over the limit of its source */
	SLW_QUARANTINE_CLASS = 39,  /* over the limit of its class */
	SLW_REASON_MAX = 40,
};

/* --- Limits ------------------------------------------------------------------------------------------------------ */

/*
 * A rate limit is one word: the high half is the burst, and the low half is the drain per tick, both in 1/4096 packets. Zero means
 * unlimited. A drain of zero with a burst of n passes exactly n packets, which tests use. A tick is a jiffy: 1/HZ seconds, where
 * HZ = 1 / clock_getres(CLOCK_MONOTONIC_COARSE).
 */
#define SLW_PACKET_UNITS	4096u
#define SLW_LIMIT(drain, burst) (((__u64)(burst) << 32) | (__u32)(drain))

#define SLW_ENTRY(role, group) ((role)*SLW_GROUP_MAX + (group))

struct slw_limit {
	__u64 source;	     /* each source of the group */
	__u64 total;	     /* all sources of the group together: their pool */
	__u64 reserves;	     /* what peers may send while the pool is empty, divided among them */
	__u64 least_reserve; /* the minimum for a peer that has a share of the reserves */
};

struct slw_role_limits {
	struct slw_limit of[SLW_GROUP_SPECIAL]; /* by group */
	__u64 newcomers;			/* shared by all unknown senders that were not seen before */
	__u64 flat;				/* if not 0, stake weights are ignored */
	__u64 soft;				/* if not 0, an unknown sender may exceed its limit while half the pool is left */
	__u64 quiet_ports;			/* if not 0, a quiet port may overdraw an empty pool: see try_quiet_port */
};

#define SLW_PORTS 65536

/* The limit of quiet ports is a part of their pool's limit. UDP ports that are equal modulo SLW_PORT_BUCKETS count as one port. */
#define SLW_QUIET_LIMIT(total) SLW_LIMIT((__u32)(total) / 4, ((total) >> 32) / 16)
#define SLW_PORT_BUCKETS       64

/*
 * A CPU charges a peer's buckets for a batch of packets at once and keeps the rest as credit. While the credit lasts, the CPU
 * reads no limit and no clock, and writes no memory that other CPUs write too. slw_credits, per CPU.
 */
#define SLW_CREDITS	 16384 /* indexed by source and role; fills the largest per-CPU value */
#define SLW_BATCH	 32    /* maximum packets per batch; a credit is smaller, so it fits into five bits */
#define SLW_BATCH_PEERS	 4096  /* at least this many batches fit into a pool's burst */

/* A credit slot stores the credit in its low bits. The other bits are the next bits of the owner's key. */
#define SLW_CREDIT_OWNER(key) ((__u16)((key) / SLW_CREDITS * SLW_BATCH))

struct slw_credits {
	__u16 slot[SLW_CREDITS];
};

/* slw_reserves has a bucket for each role and each peer number, which the loader assigns. */
#define SLW_RESERVE_NUMBERS 8192

/* --- Configuration: section .data.config, one struct, memory-mapped by the loader ----------------------------------- */

#define SLW_OWN_MAX	8
#define SLW_QUARANTINE_CPUS	8
#define SLW_QUARANTINE_SHIFT 61

/* marks: bit 0 writes metadata before the packet; bit 1 sets DSCP; byte 2+group of the word is that group's DSCP. */
#define SLW_MARK_METADATA	  1u
#define SLW_MARK_DSCP		  2u
#define SLW_METADATA(role, class) (0x51000000u | ((role) << 8) | (class))

/* One of two banks. The loader fills the inactive bank and then flips slw_config.active, so an update is atomic. */
struct slw_policy {
	__u32 own4[SLW_OWN_MAX];    /* own IPv4 addresses, network order as in the packet; 0 = empty */
	__u64 own6[SLW_OWN_MAX][2]; /* own IPv6 addresses as 16 raw bytes; 0 = empty */
	__u64 shred_version;	    /* 0 = not checked */
	__u64 identity[4];	    /* own identity, 32 raw bytes; all 0 = not checked */
	__u64 marks;
	__u64 quarantine_cpus;				       /* how many CPUs handle quarantined packets; 0 = drop them */
	__u32 quarantine_cpu[SLW_QUARANTINE_CPUS];		       /* always full; with fewer CPUs, entries repeat */
	__u64 generation;				       /* for people and metrics; the program does not read it */
	__u64 reserved[8];				       /* limits start on a cache line */
	struct slw_role_limits limits[SLW_ROLE_MAX];
};

struct slw_config {
	__u64 layout;		/* SLW_LAYOUT, written by the compiler, checked by the loader */
	__u64 mode;		/* enum slw_mode */
	__u64 active;		/* bank in use, bit 0 */
	__u64 peers;		/* SLW_PEERS: which peer table, how large */
	__u64 salt[2];		/* random per boot, salt[1] is odd; written before attach, never changed */
	__u64 source_mask;	/* buckets in one half of slw_sources (a power of two), minus one */
	__u64 heartbeat;	/* jiffies at the agent's last heartbeat; written by slw_beat */
	__u64 heartbeat_ticks;	/* age at which the heartbeat is stale; 0 = never */
	__u64 sample;		/* 1 drop in this many goes to slw_events: a power of two; 0 = none */
	__u64 last;		/* SLW_LAST of the last packet; written only with SLW_LOAD_TRACE */
	__u64 peers_generation; /* for people and metrics; the program does not read it */
	__u64 zero;		/* always 0: see hide_from_verifier */
	__u64 credit_shift; /* 3 + log2(CPUs): a credit is at most burst >> this, so an eighth in total */
	__u64 spared;		/* a bit for each SLW_ENTRY whose packets pass in mode enforce too, unless banned */
	__u64 reserved;
	struct slw_policy bank[2];
};

#define SLW_LAST(verdict, role, class, reason) (((__u64)(verdict) << 24) | ((role) << 16) | ((class) << 8) | (reason))

/*
 * Section .data.ports, memory-mapped: the role of each port, one independent byte each. The index is the port in network order,
 * read as little-endian (port 8001, 0x1f41, is entry 0x411f), because verifiers before Linux 7 lose the bounds of a byte-swapped
 * number.
 */
struct slw_ports {
	__u8 udp[SLW_PORTS];
	__u8 tcp[SLW_PORTS];
};

/* --- Peers ------------------------------------------------------------------------------------------------------- */

/*
 * slw_peers holds two tables of sets, and the keys of the other peer maps contain a bank bit, so one write to slw_config.peers
 * switches all maps. That word has the bank in bit 0, the number of sets minus 1 in bits 16-31, and the index of the table's first
 * set in the high half.
 */
#define SLW_PEERS(bank, sets, first) (((__u64)(first) << 32) | ((__u64)((sets)-1) << 16) | (bank))
#define SLW_PEERS_BANK		     1u
#define SLW_PEERS_MASK_SHIFT	     16
#define SLW_PEERS_MASK		     0xffffu
#define SLW_PEERS_BASE_SHIFT	     32
#define SLW_PEER_SETS_MAX	     65536u
#define SLW_PEER_WAYS		     8

/*
 * A slot has the high 34 bits of the address hash, then 30 bits of metadata. The low bits of the hash select the set, and the
 * highest bits select the first way to try. Collisions use linear probing within the set. slw_overflow is searched only if the set
 * is full.
 */
#define SLW_PEER_WAY_SHIFT    61
#define SLW_PEER_META_MASK    0x3fffffffull
#define SLW_META_DISPLACED    0x20000000 /* a peer that hashes to this way is stored elsewhere */
#define SLW_META_CLASS_MASK   0xf
#define SLW_META_WEIGHT_SHIFT 4
#define SLW_META_WEIGHT_MASK  0x7 /* a staked peer's own rate limit is shifted left by this */
#define SLW_META_STAKED_TOO   0x80 /* an operator's or a node's address that has stake */
#define SLW_META_PART_SHIFT   8
#define SLW_META_PART_MASK    0xff /* the share of the reserves is (this / 256) squared, which resolves small stakes */
#define SLW_META_NUMBER_SHIFT 16   /* below SLW_RESERVE_NUMBERS, and unique among peers with a share */

struct slw_peer_set {
	__u64 way[SLW_PEER_WAYS];
};

struct slw_overflow_key {
	__u32 bank;
	__u8 address[16]; /* IPv4 as ::ffff:a.b.c.d */
};

struct slw_cidr_key {
	__u32 prefix; /* 32 for the bank + 96 for IPv4 + the rule's own length */
	__u32 bank;
	__u8 address[16];
};

/* slw_cidr_hint has a bit for each /16 (IPv4) or folded /32 (IPv6) that a rule overlaps. The trie is searched only if it is set. */
#define SLW_HINT_WORDS			 1024
#define SLW_HINT_WORD(bank, ipv6, index) ((((bank)*2 + (ipv6)) * SLW_HINT_WORDS) + ((index) >> 6))

/* --- Counters and events ----------------------------------------------------------------------------------------- */

struct slw_cell {
	__u64 packets;
	__u64 bytes; /* whole frames; the headers of a joined packet once */
};

/* slw_counters is per CPU. Entry 0 counts actual verdicts, and entry 1 counts packets that would have been dropped. */
#define SLW_COUNTED_DONE  0
#define SLW_COUNTED_WOULD 1

#define SLW_CELLS_OF_REASON (SLW_ROLE_MAX * SLW_GROUP_MAX)

struct slw_counters {
	struct slw_cell cell[SLW_REASON_MAX][SLW_ROLE_MAX][SLW_GROUP_MAX];
};

#define SLW_EVENT_BYTES 96

/* slw_events, a ring buffer. Addresses as 16 bytes, IPv4 mapped; ports in host order, 0 where there is none. */
struct slw_event {
	__u64 ticks; /* jiffies */
	__u32 ifindex;
	__u8 verdict;
	__u8 role;
	__u8 class;
	__u8 reason;
	__u8 source[16];
	__u8 destination[16];
	__u16 source_port;
	__u16 destination_port;
	__u8 protocol;
	__u8 reserved;
	__u16 captured; /* valid bytes in frame[] */
	__u32 length;	/* frame length, as in the counters */
	__u32 reserved2;
	__u8 frame[SLW_EVENT_BYTES];
};

/* Section .data.totals: the buckets that senders share. A role has a pool for each group with limits, and one for newcomers. */
#define SLW_NEWCOMERS SLW_GROUP_SPECIAL
#define SLW_POOLS     4

/* Each entry is padded to a cache line. */
struct slw_total {
	__u64 bucket;
	__u64 quiet; /* pools only: the packets of quiet ports that found the pool empty */
	__u64 reserved[6];
};

/*
 * Recently seen unknown senders. Each set has four tags, newest first: see is_seen_or_admitted. A set protects only two senders
 * from a flood, so there are eight times as many sets as a Solana cluster has nodes at most.
 */
#define SLW_HEARD_SETS	    65536
#define SLW_HEARD_SET(prefix_hash) ((prefix_hash) >> 16 & (SLW_HEARD_SETS - 1))
#define SLW_HEARD_TAG(prefix_hash) ((prefix_hash) >> 48 | 1)

union slw_heard {
	__u64 word;
	__u32 half[2];
	__u16 tag[4];
};

struct slw_totals {
	struct slw_total pools[SLW_ROLE_MAX][SLW_POOLS];
	union slw_heard heard[SLW_HEARD_SETS];
	struct slw_total ports[SLW_ROLE_MAX][SLW_POOLS][SLW_PORT_BUCKETS]; /* packets that found the pool empty */
};

/* --- What the loader mirrors ------------------------------------------------------------------------------------- */

#ifdef __bpf__
#define SLW_AT(type, member, offset) static_assert(__builtin_offsetof(type, member) == (offset), #type "." #member)
#define SLW_SIZE(type, size)	     static_assert(sizeof(type) == (size), #type)

static_assert(SLW_CELLS_OF_REASON <= 64, "slw_config.spared has a bit for each SLW_ENTRY");
SLW_AT(struct slw_config, mode, 8);
SLW_AT(struct slw_config, active, 16);
SLW_AT(struct slw_config, peers, 24);
SLW_AT(struct slw_config, salt, 32);
SLW_AT(struct slw_config, source_mask, 48);
SLW_AT(struct slw_config, heartbeat, 56);
SLW_AT(struct slw_config, heartbeat_ticks, 64);
SLW_AT(struct slw_config, sample, 72);
SLW_AT(struct slw_config, last, 80);
SLW_AT(struct slw_config, peers_generation, 88);
SLW_AT(struct slw_config, credit_shift, 104);
SLW_AT(struct slw_config, spared, 112);
SLW_AT(struct slw_config, bank, 128);
SLW_AT(struct slw_policy, own6, 32);
SLW_AT(struct slw_policy, shred_version, 160);
SLW_AT(struct slw_policy, identity, 168);
SLW_AT(struct slw_policy, marks, 200);
SLW_AT(struct slw_policy, quarantine_cpus, 208);
SLW_AT(struct slw_policy, quarantine_cpu, 216);
SLW_AT(struct slw_policy, generation, 248);
SLW_AT(struct slw_policy, limits, 320);
SLW_SIZE(struct slw_policy, 320 + 12 * 128);
SLW_SIZE(struct slw_config, 128 + 2 * 1856);
SLW_SIZE(struct slw_ports, 2 * 65536);
SLW_SIZE(struct slw_peer_set, 64);
SLW_SIZE(struct slw_overflow_key, 20);
SLW_SIZE(struct slw_cidr_key, 24);
SLW_SIZE(struct slw_counters, 30720); /* below the 32 KiB that a per-CPU value may have */
SLW_SIZE(struct slw_event, 160);
SLW_SIZE(struct slw_total, 64);
SLW_SIZE(struct slw_totals, 12 * 4 * 64 + 65536 * 8 + 12 * 4 * 64 * 64);
SLW_SIZE(struct slw_credits, 32768);
#endif

#endif
