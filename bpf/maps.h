/* SPDX-License-Identifier: GPL-2.0 */
/* The maps and globals that the program shares with the loader. README.md lists them. */
#ifndef SLIPWAY_MAPS_H
#define SLIPWAY_MAPS_H

#include <linux/bpf.h>
#include <bpf/bpf_helpers.h>

#include "solana_xdp.h"

/* Reads a word exactly once. The loader changes these words while packets pass, so a second load could differ. */
#define READ(word) (*(const volatile typeof(word) *)&(word))

/*
 * Marks a rare path, which would take registers from the common path if it were inlined. The verifier also checks a non-static
 * function only once, instead of once per path that calls it.
 */
#define OUT_OF_LINE __attribute__((noinline))

/*
 * Declares a stack copy of a value that is needed again after a map lookup. Only four registers survive a call. The compiler would
 * keep any further value on the stack for its whole lifetime, which makes each use before the call a load too.
 */
#define SPILL(name, value) typeof(value) volatile name = (value)

#define likely(x)   __builtin_expect(!!(x), 1)
#define unlikely(x) __builtin_expect(!!(x), 0)

struct slw_config slw_config SEC(".data.config") = {.layout = SLW_LAYOUT};
struct slw_ports slw_ports SEC(".data.ports");
struct slw_totals slw_totals SEC(".data.totals");

/*
 * Flags of enum slw_load_flag, set before loading. The verifier skips code that a constant disables, so a kernel that lacks the
 * helper for an optional feature still accepts the program.
 */
const volatile __u64 slw_load = 0;

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 2 * 4096);
	__type(key, __u32);
	__type(value, struct slw_peer_set);
} slw_peers SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(map_flags, BPF_F_NO_PREALLOC);
	__uint(max_entries, 131072);
	__type(key, struct slw_overflow_key);
	__type(value, __u64);
} slw_overflow SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_LPM_TRIE);
	__uint(map_flags, BPF_F_NO_PREALLOC);
	__uint(max_entries, 8192);
	__type(key, struct slw_cidr_key);
	__type(value, __u64);
} slw_cidrs SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 4 * SLW_HINT_WORDS);
	__type(key, __u32);
	__type(value, __u64);
} slw_cidr_hint SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 2 * 65536);
	__type(key, __u32);
	__type(value, __u64);
} slw_sources SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, SLW_ROLE_MAX * SLW_RESERVE_NUMBERS);
	__type(key, __u32);
	__type(value, __u64);
} slw_reserves SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_PERCPU_ARRAY);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, struct slw_credits);
} slw_credits SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_PERCPU_ARRAY);
	__uint(max_entries, 2);
	__type(key, __u32);
	__type(value, struct slw_counters);
} slw_counters SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_RINGBUF);
	__uint(max_entries, 256 * 1024);
} slw_events SEC(".maps");

/* Each entry point needs its own maps: the kernel ties a prog_array or cpumap to the kind of program that used it first. */
#define SLW_VARIANT_MAPS(variant)                      \
	struct {                                       \
		__uint(type, BPF_MAP_TYPE_PROG_ARRAY); \
		__uint(max_entries, 1);                \
		__type(key, __u32);                    \
		__type(value, __u32);                  \
	} slw_next_##variant SEC(".maps");             \
	struct {                                       \
		__uint(type, BPF_MAP_TYPE_CPUMAP);     \
		__uint(max_entries, 1);                \
		__type(key, __u32);                    \
		__type(value, struct bpf_cpumap_val);  \
	} slw_quar_##variant SEC(".maps")

SLW_VARIANT_MAPS(frags);
SLW_VARIANT_MAPS(plain);
SLW_VARIANT_MAPS(frags0);
SLW_VARIANT_MAPS(plain0);

/*
 * With bpf_jit_harden=2, which Talos sets, the address of a global costs seven instructions each time it is loaded. The common path
 * therefore gets this pointer once, and passes it on.
 */
static __always_inline const struct slw_config *get_config(void)
{
	const struct slw_config *config = &slw_config;

	barrier_var(config);
	return config;
}

static __always_inline const struct slw_policy *active_policy(const struct slw_config *config)
{
	const struct slw_policy *policy = &config->bank[READ(config->active) & 1];

	/* Without the barrier, the compiler computes the address again for every field. */
	barrier_var(policy);
	return policy;
}

#endif
