/* SPDX-License-Identifier: GPL-2.0 */
/* Classifies a packet: the full path applies all rules in order, and the fast path handles ordinary UDP datagrams. */
#ifndef SLIPWAY_CLASSIFY_H
#define SLIPWAY_CLASSIFY_H

#include "rules.h"

/*
 * A finding packs the result of the rules into one register: the counter cell, the source's class, and the SLW_ENTRY of its role and
 * group. Cells are ordered by reason, so a single comparison yields the verdict. Findings add up field by field.
 */
#define FINDING(reason, entry, class) ((reason) * (SLW_CELLS_OF_REASON << 16) + (entry) * (1 << 16 | 1) + (class) * (1 << 8))
#define CELL_OF(finding)	      ((finding) >> 16)
#define CLASS_OF(finding)	      ((finding) >> 8 & 0xff)
#define ENTRY_OF(finding)	      ((finding)&0x3f)
#define ROLE_OF(finding)	      (ENTRY_OF(finding) / SLW_GROUP_MAX)
#define REASON_OF(finding)	      (CELL_OF(finding) / SLW_CELLS_OF_REASON)

static __always_inline bool is_at_least(__u32 finding, __u32 reason)
{
	return finding >= FINDING(reason, 0, 0);
}

static __always_inline bool is_drop(__u32 finding)
{
	return is_at_least(finding, SLW_REASON_DROPS);
}

static __always_inline __u32 group_of(__u32 class)
{
	return class <= SLW_CLASS_STAKED ? class : SLW_GROUP_SPECIAL;
}

/* Packs a finding. The empty asm statement keeps the compiler from splitting it into several registers again. */
static __always_inline __u32 make_finding(__u32 role, __u32 class, __u32 reason)
{
	__u32 finding = FINDING(reason, SLW_ENTRY(role, group_of(class)), class);

	asm volatile("" : "+r"(finding));
	return finding;
}

/* Attributes an unknown sender's finding to a known or staked peer. For peers, class and group have the same number. */
static __always_inline __u32 from_peer(__u32 finding, __u32 class)
{
	return finding | class * FINDING(0, 1, 1);
}

/* Applies rule 7 to the classes without rate limits. An invalid IP header takes precedence over the class as the drop reason. */
static __always_inline __u32 classify_special(__u32 role, __u32 class, int reason)
{
	if (class == SLW_CLASS_OPERATOR)
		return make_finding(role, class, SLW_FROM_OPERATOR);
	if (class == SLW_CLASS_NODE)
		return make_finding(role, class, SLW_FROM_NODE);
	if (reason == UNDECIDED)
		reason = class == SLW_CLASS_OWN ? SLW_OWN_SOURCE : SLW_BANNED;
	return make_finding(role, class, reason);
}

/* A non-initial fragment has no port, so it may belong to any service. Within its rate limits, it is counted without a role. */
static __always_inline __u32 classify_fragment(struct packet *p, struct source_meta source)
{
	int over = WITHIN_LIMITS;

	p->role = SLW_ROLE_FRAGMENT;
	if (!is_trusted(source.class))
		over = check_limits(p, source);
	return over ? make_finding(p->role, source.class, over) : make_finding(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_FRAGMENT_REST);
}

/* Classifies a packet for which IP parsing returned a reason. Invalid headers from operators and nodes are left to the stack. */
static __always_inline __u32 classify_header(struct packet *p, int reason)
{
	struct source_meta source;

	if (reason < SLW_REASON_DROPS && reason != SLW_FRAGMENT_REST)
		return make_finding(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, reason);
	source = look_up_source(p);
	if (reason == SLW_FRAGMENT_REST)
		return classify_fragment(p, source);
	if (source.class > SLW_CLASS_STAKED)
		return classify_special(SLW_ROLE_NONE, source.class, reason);
	return make_finding(SLW_ROLE_NONE, source.class, reason);
}

/* Rules 5 to 11. */
static __always_inline __u32 classify_flow(struct packet *p, const struct slw_policy *policy)
{
	struct source_meta source;
	int reason;

	reason = find_role(p);
	if (reason != UNDECIDED)
		return make_finding(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, reason);
	reason = check_source(p);
	if (reason != UNDECIDED)
		return make_finding(p->role, SLW_CLASS_UNKNOWN, reason);
	source = look_up_source(p);
	/* UDP sources can be spoofed, and gossip publishes node addresses, so trusted senders are treated as peers here. */
	if (unlikely(is_trusted(source.class)) && p->protocol == IPPROTO_UDP && !is_tunnel(p->udp_port))
		source.class = source.rest & SLW_META_STAKED_TOO ? SLW_CLASS_STAKED : SLW_CLASS_KNOWN;
	if (unlikely(source.class > SLW_CLASS_STAKED))
		return classify_special(p->role, source.class, UNDECIDED);
	reason = p->protocol == IPPROTO_TCP ? check_tcp(p) : check_udp(p, policy);
	if (reason == SLW_ACCEPTED || (reason == SLW_ESTABLISHED && p->protocol == IPPROTO_UDP))
		reason = check_limits(p, source) ?: reason;
	return make_finding(p->role, source.class, reason);
}

static __always_inline __u32 classify(struct packet *p, const struct slw_policy *policy)
{
	__be16 type;
	int reason;

	reason = parse_ethernet(p, &type);
	if (reason != UNDECIDED)
		return make_finding(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, reason);
	if (type == ETH_P_IP_BE) {
		p->ipv6 = false;
		reason = parse_ipv4(p, policy);
		return reason == UNDECIDED ? classify_flow(p, policy) : classify_header(p, reason);
	}
	if (type == ETH_P_IPV6_BE) {
		p->ipv6 = true;
		reason = parse_ipv6(p, policy);
		return reason == UNDECIDED ? classify_flow(p, policy) : classify_header(p, reason);
	}
	return make_finding(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_NOT_IP);
}

/* Results of the fast path for packets that need the full path. is_drop is true for both. */
#define NEEDS_FULL_PATH ((__u32)-3) /* the whole IP packet is in the bytes that were examined */
#define MAY_BE_SPLIT    ((__u32)-2) /* the packet may continue in other buffers */

/* Rules 5 to 11 for a datagram of p->rest bytes, whose headers agree with each other and with the frame. */
static __always_inline __u32 classify_datagram(struct packet *p, const struct slw_policy *policy, const struct udphdr *udp)
{
	struct source_meta source;
	__u32 finding, key;
	__u64 peers, slot, prefix_hash;
	int over;

	p->role = READ(slw_ports.udp[udp->dest]);
	if (unlikely(p->role - 1 >= SLW_ROLE_MAX - 1))
		return make_finding(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_NOT_GUARDED);
	/* The high byte of the source port shows whether the port is below 1024. */
	if (unlikely(*(const __u8 *)udp < 1024 >> 8))
		return NEEDS_FULL_PATH;
	/* Check the content before the source, so that the packet pointers need no registers during the map lookups. */
	finding = make_finding(p->role, SLW_CLASS_UNKNOWN, check_content(p, policy, (const __u8 *)(udp + 1), p->rest - sizeof(*udp)));
	finding = hide_from_verifier(p->config, finding);
	hash_source(p);
	barrier_var(p->address_hash); /* keeps the compiler from also preserving the intermediate values */
	p->role = hide_from_verifier(p->config, p->role);
	key = key_of_source(p->prefix_hash, p->role);
	SPILL(role, p->role);
	SPILL(port, (__u32)bpf_ntohs(udp->dest));
	SPILL(l3, p->l3);
	SPILL(rules, policy);
	peers = READ(p->config->peers);
	SPILL(table, peers);
	slot = search_set(peers, p->address_hash);
	source = unpack_meta(slot);
	if (likely(is_peer(source.class))) {
		if (unlikely(is_drop(finding)) || likely(use_credit(key, p->cost)))
			return from_peer(finding, source.class);
		over = renew_credit(key, role, port, slot, p->cost);
		return over ? make_finding(role, source.class, over) : from_peer(finding, source.class);
	}
	p->l3 = l3;
	/* Peers skip rule 6, because no peer has an address that the rule rejects. */
	if (unlikely(slot != NOT_LISTED) || unlikely(check_source(p) != UNDECIDED) ||
	    unlikely(is_hinted(p, table & SLW_PEERS_BANK)))
		return NEEDS_FULL_PATH;
	if (unlikely(is_drop(finding)))
		return finding;
	prefix_hash = p->ipv6 ? p->prefix_hash : p->address_hash;
	over = check_unknown_sender(key, prefix_hash, role, port, p->cost, rules);
	return over ? make_finding(role, SLW_CLASS_UNKNOWN, over) : finding;
}

static __always_inline __u32 classify_fast4(struct packet *p, const struct slw_policy *policy, const struct iphdr *ip)
{
	const struct udphdr *udp = (void *)(ip + 1);
	__u32 total;

	if (unlikely((void *)(udp + 1) + 4 > p->end))
		return MAY_BE_SPLIT;
	total = bpf_ntohs(ip->tot_len);
	if (unlikely(total > distance(ip, p->end)))
		return MAY_BE_SPLIT;
	if (unlikely(!is_own4(policy, ip->daddr)))
		return make_finding(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_NOT_OURS);
	/* One load covers the fragment field, the TTL and the protocol. The mask ignores the TTL and the don't-fragment bit. */
	if (unlikely((u32_at((void *)&ip->frag_off) & 0xff00ff3f) != IPPROTO_UDP << 24))
		return NEEDS_FULL_PATH;
	p->rest = bpf_ntohs(udp->len);
	if (unlikely(p->rest + (__u32)sizeof(*ip) != total) || unlikely(p->rest < sizeof(*udp)))
		return NEEDS_FULL_PATH;
	p->l3 = (void *)ip;
	p->ipv6 = false;
	return classify_datagram(p, policy, udp);
}

static __always_inline __u32 classify_fast6(struct packet *p, const struct slw_policy *policy, const struct ipv6hdr *ip)
{
	const struct udphdr *udp = (void *)(ip + 1);

	if (unlikely((void *)(udp + 1) + 4 > p->end))
		return MAY_BE_SPLIT;
	p->rest = bpf_ntohs(ip->payload_len);
	if (unlikely(p->rest > distance(udp, p->end)))
		return MAY_BE_SPLIT;
	if (unlikely(!is_own6(policy, DESTINATION6((void *)ip))))
		return make_finding(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_NOT_OURS);
	if (unlikely(ip->nexthdr != IPPROTO_UDP) || unlikely(udp->len != ip->payload_len) || unlikely(p->rest < sizeof(*udp)))
		return NEEDS_FULL_PATH;
	p->l3 = (void *)ip;
	p->ipv6 = true;
	return classify_datagram(p, policy, udp);
}

/* These test the four bytes that start at the EtherType: the type, the IP version, and that IPv4 has no options. */
#define IS_PLAIN_IPV4(word) (((word)&0xffffff) == (ETH_P_IP_BE | 0x45 << 16))
#define IS_PLAIN_IPV6(word) (((word)&0xf0ffff) == (ETH_P_IPV6_BE | 0x60 << 16))

/*
 * The fast path. Nearly all traffic is UDP with at most one VLAN tag, no IP options, no fragmentation and consistent lengths.
 * Confirming that takes a third of the instructions of the header rules. Any other packet takes the full path. All branches are
 * inlined, because with the kernel's mitigations one function return costs half as much as the rest of the path.
 */
static __always_inline __u32 classify_fast(struct packet *p, const struct slw_policy *policy)
{
	void *l3 = p->data + ETH_HLEN;
	__u32 word;

	if (unlikely(l3 + sizeof(struct iphdr) + sizeof(struct udphdr) + 4 > p->end))
		return MAY_BE_SPLIT;
	word = u32_at(l3 - 2);
	if (likely(IS_PLAIN_IPV4(word)))
		return classify_fast4(p, policy, l3);
	if ((__u16)word == ETH_P_8021Q_BE) {
		l3 += 4;
		word = u32_at(l3 - 2);
		if (likely(IS_PLAIN_IPV4(word)))
			return classify_fast4(p, policy, l3);
	}
	return IS_PLAIN_IPV6(word) ? classify_fast6(p, policy, l3) : MAY_BE_SPLIT;
}

#endif
