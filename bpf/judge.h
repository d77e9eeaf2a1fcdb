/* SPDX-License-Identifier: GPL-2.0 */
/* All rules in their order, and the short way for packets that most of them have nothing to say about. */
#ifndef SLIPWAY_JUDGE_H
#define SLIPWAY_JUDGE_H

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

/* The compiler must not take it apart again. */
static __always_inline __u32 found(__u32 role, __u32 class, __u32 reason)
{
	__u32 finding = FINDING(reason, SLW_ENTRY(role, group_of(class)), class);

	asm volatile("" : "+r"(finding));
	return finding;
}

/* The same finding of a known or staked source, whose class is its group. */
static __always_inline __u32 from_peer(__u32 finding, __u32 class)
{
	return finding | class * FINDING(0, 1, 1);
}

/* Rule 7 for the classes that have no limits. An impossible header comes first: it is seen before any port. */
static __always_inline __u32 judge_special(__u32 role, __u32 class, int reason)
{
	if (class == SLW_CLASS_OPERATOR)
		return found(role, class, SLW_FROM_OPERATOR);
	if (class == SLW_CLASS_NODE)
		return found(role, class, SLW_FROM_NODE);
	if (reason == GO_ON)
		reason = class == SLW_CLASS_OWN ? SLW_OWN_SOURCE : SLW_BANNED;
	return found(role, class, reason);
}

/* A later fragment names no port, so it may be anybody's: within its limits it counts as not judged. */
static __always_inline __u32 judge_fragment(struct packet *p, struct standing source)
{
	int over = WITHIN;

	p->role = SLW_ROLE_FRAGMENT;
	p->service = SLW_SERVICE_OF_ROLE(SLW_ROLE_FRAGMENT);
	if (!is_trusted(source.class))
		over = check_limits(p, source);
	return over ? found(p->role, source.class, over) : found(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_FRAGMENT_REST);
}

/* An IP header that cannot be is still passed for those who are never dropped: the stack will say what it thinks of it. */
static __always_inline __u32 judge_header(struct packet *p, int reason)
{
	struct standing source;

	if (reason < SLW_REASON_DROPS && reason != SLW_FRAGMENT_REST)
		return found(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, reason);
	source = find_standing(p);
	if (reason == SLW_FRAGMENT_REST)
		return judge_fragment(p, source);
	if (source.class > SLW_CLASS_STAKED)
		return judge_special(SLW_ROLE_NONE, source.class, reason);
	return found(SLW_ROLE_NONE, source.class, reason);
}

/* Rules 5 to 11. */
static __always_inline __u32 judge_flow(struct packet *p, const struct slw_policy *policy)
{
	struct standing source;
	int reason;

	reason = find_role(p);
	if (reason != GO_ON)
		return found(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, reason);
	reason = check_source(p);
	if (reason != GO_ON)
		return found(p->role, SLW_CLASS_UNKNOWN, reason);
	source = find_standing(p);
	/* Anybody can forge a datagram, and gossip publishes the addresses of nodes. */
	if (unlikely(is_trusted(source.class)) && p->protocol == IPPROTO_UDP && !is_tunnel(p->service))
		source.class = source.rest & SLW_META_STAKED_TOO ? SLW_CLASS_STAKED : SLW_CLASS_KNOWN;
	if (unlikely(source.class > SLW_CLASS_STAKED))
		return judge_special(p->role, source.class, GO_ON);
	reason = p->protocol == IPPROTO_TCP ? check_tcp(p) : check_udp(p, policy);
	if (reason == SLW_ACCEPTED || (reason == SLW_ESTABLISHED && p->protocol == IPPROTO_UDP))
		reason = check_limits(p, source) ?: reason;
	return found(p->role, source.class, reason);
}

static __always_inline __u32 judge(struct packet *p, const struct slw_policy *policy)
{
	__be16 type;
	int reason;

	reason = parse_ethernet(p, &type);
	if (reason != GO_ON)
		return found(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, reason);
	if (type == ETH_P_IP_BE) {
		p->ipv6 = false;
		reason = parse_ipv4(p, policy);
		return reason == GO_ON ? judge_flow(p, policy) : judge_header(p, reason);
	}
	if (type == ETH_P_IPV6_BE) {
		p->ipv6 = true;
		reason = parse_ipv6(p, policy);
		return reason == GO_ON ? judge_flow(p, policy) : judge_header(p, reason);
	}
	return found(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_NOT_IP);
}

/* The short way has no finding. is_drop is true of both. */
#define UNUSUAL	   ((__u32)-3) /* the IP packet lies wholly in the bytes that were looked at */
#define UNMEASURED ((__u32)-2) /* it may go on in other buffers */

/* Rules 5 to 11 for a datagram of p->rest bytes, whose headers agree with each other and with the frame. */
static __always_inline __u32 judge_datagram(struct packet *p, const struct slw_policy *policy, const struct udphdr *udp)
{
	struct standing source;
	__u32 finding, key;
	__u64 peers, slot, near;
	int over;

	p->role = READ(slw_ports.udp[udp->dest]);
	if (unlikely(p->role - 1 >= SLW_ROLE_MAX - 1))
		return found(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_NOT_GUARDED);
	if (unlikely(*(const __u8 *)udp < 1024 >> 8))
		return UNUSUAL;
	/* Content before the source: then the packet needs no registers while the maps are asked. */
	finding = found(p->role, SLW_CLASS_UNKNOWN, check_content(p, policy, (const __u8 *)(udp + 1), p->rest - sizeof(*udp)));
	finding = hide_from_verifier(p->config, finding);
	p->service = bpf_ntohs(udp->dest);
	hash_source(p);
	barrier_var(p->whole); /* or the steps that made it are kept too */
	key = key_of_source(p->near, p->service);
	ASIDE(role, hide_from_verifier(p->config, p->role));
	ASIDE(service, p->service);
	ASIDE(l3, p->l3);
	ASIDE(rules, policy);
	peers = READ(p->config->peers);
	ASIDE(table, peers);
	slot = search_set(peers, p->whole);
	source = standing_of(slot);
	if (likely(is_peer(source.class))) {
		if (unlikely(is_drop(finding)) || likely(use_credit(key, p->cost)))
			return from_peer(finding, source.class);
		over = renew_credit(key, role, service, slot, p->cost);
		return over ? found(role, source.class, over) : from_peer(finding, source.class);
	}
	p->l3 = l3;
	/* No peer has a source that rule 6 refuses. */
	if (unlikely(slot != NOT_LISTED) || unlikely(check_source(p) != GO_ON) ||
	    unlikely(is_hinted(p, table & SLW_PEERS_BANK)))
		return UNUSUAL;
	if (unlikely(is_drop(finding)))
		return finding;
	near = p->ipv6 ? p->near : p->whole;
	over = check_stranger(key, near, role, service, p->cost, rules);
	return over ? found(role, SLW_CLASS_UNKNOWN, over) : finding;
}

static __always_inline __u32 judge_usual4(struct packet *p, const struct slw_policy *policy, const struct iphdr *ip)
{
	const struct udphdr *udp = (void *)(ip + 1);
	__u32 total;

	if (unlikely((void *)(udp + 1) + 4 > p->end))
		return UNMEASURED;
	total = bpf_ntohs(ip->tot_len);
	if (unlikely(total > distance(ip, p->end)))
		return UNMEASURED;
	if (unlikely(!is_own4(policy, ip->daddr)))
		return found(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_NOT_OURS);
	/* Fragment offset and more fragments, time to live, protocol. */
	if (unlikely((u32_at((void *)&ip->frag_off) & 0xff00ff3f) != IPPROTO_UDP << 24))
		return UNUSUAL;
	p->rest = bpf_ntohs(udp->len);
	if (unlikely(p->rest + (__u32)sizeof(*ip) != total) || unlikely(p->rest < sizeof(*udp)))
		return UNUSUAL;
	p->l3 = (void *)ip;
	p->ipv6 = false;
	return judge_datagram(p, policy, udp);
}

static __always_inline __u32 judge_usual6(struct packet *p, const struct slw_policy *policy, const struct ipv6hdr *ip)
{
	const struct udphdr *udp = (void *)(ip + 1);

	if (unlikely((void *)(udp + 1) + 4 > p->end))
		return UNMEASURED;
	p->rest = bpf_ntohs(ip->payload_len);
	if (unlikely(p->rest > distance(udp, p->end)))
		return UNMEASURED;
	if (unlikely(!is_own6(policy, DESTINATION6((void *)ip))))
		return found(SLW_ROLE_NONE, SLW_CLASS_UNKNOWN, SLW_NOT_OURS);
	if (unlikely(ip->nexthdr != IPPROTO_UDP) || unlikely(udp->len != ip->payload_len) || unlikely(p->rest < sizeof(*udp)))
		return UNUSUAL;
	p->l3 = (void *)ip;
	p->ipv6 = true;
	return judge_datagram(p, policy, udp);
}

/* Four bytes from Ethernet's type on: the type, and IP's version. IPv4 has no options. */
#define IS_USUAL4(word) (((word)&0xffffff) == (ETH_P_IP_BE | 0x45 << 16))
#define IS_USUAL6(word) (((word)&0xf0ffff) == (ETH_P_IPV6_BE | 0x60 << 16))

/*
 * Nearly all of what a node receives looks alike: UDP, one tag at most, no options, no fragments, lengths that agree. One look at
 * what could be otherwise shows that the rules before the source's class have nothing to say, in a third of their instructions.
 * Whatever differs anywhere is taken through them one by one. Each way is inlined: with the kernel's mitigations, a
 * return costs half as much as all the rest.
 */
static __always_inline __u32 judge_usual(struct packet *p, const struct slw_policy *policy)
{
	void *l3 = p->data + ETH_HLEN;
	__u32 word;

	if (unlikely(l3 + sizeof(struct iphdr) + sizeof(struct udphdr) + 4 > p->end))
		return UNMEASURED;
	word = u32_at(l3 - 2);
	if (likely(IS_USUAL4(word)))
		return judge_usual4(p, policy, l3);
	if ((__u16)word == ETH_P_8021Q_BE) {
		l3 += 4;
		word = u32_at(l3 - 2);
		if (likely(IS_USUAL4(word)))
			return judge_usual4(p, policy, l3);
	}
	return IS_USUAL6(word) ? judge_usual6(p, policy, l3) : UNMEASURED;
}

#endif
