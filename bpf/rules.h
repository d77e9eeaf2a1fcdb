/* SPDX-License-Identifier: GPL-2.0 */
/* The rules of README.md on ports, sources, TCP and UDP. */
#ifndef SLIPWAY_RULES_H
#define SLIPWAY_RULES_H

#include <linux/tcp.h>
#include <linux/udp.h>

#include "joined.h"

#define TCP_FIN 0x01
#define TCP_SYN 0x02
#define TCP_RST 0x04
#define TCP_ACK 0x10

/* These TCP ports always pass, so that a wrong port table cannot lock anyone out. */
static __always_inline bool is_protected(__be16 port)
{
	switch (port) {
	case bpf_htons(50000): /* Talos API: apid, trustd */
	case bpf_htons(50001):
	case bpf_htons(6443): /* Kubernetes API */
	case bpf_htons(2379): /* etcd: clients, peers */
	case bpf_htons(2380):
	case bpf_htons(10250): /* kubelet */
	case bpf_htons(4240):  /* Cilium: health, Hubble */
	case bpf_htons(4244):
		return true;
	default:
		return false;
	}
}

/* Nodes need these UDP ports to reach each other, and a validator's range of ports may include them. */
static __always_inline bool is_tunnel(__u32 port)
{
	return port == 8472 || port == 6081 || /* Cilium: VXLAN, Geneve */
	       port == 51871 || port == 51820; /* WireGuard of Cilium, and of Talos' KubeSpan */
}

static __always_inline int check_source(const struct packet *p)
{
	if (likely(!p->ipv6)) {
		const struct iphdr *ip = p->l3;
		__u8 first = *(const __u8 *)&ip->saddr;

		/* 0.0.0.0/8, multicast and reserved addresses from 224.0.0.0 on, and loopback. */
		if (unlikely(first - 1u >= 223) || unlikely(first == 127))
			return SLW_MARTIAN;
		return unlikely(ip->saddr == ip->daddr) ? SLW_LAND : UNDECIDED;
	} else {
		const struct address *source = SOURCE6(p->l3), *destination = DESTINATION6(p->l3);
		__u32 third = (__u32)source->low;

		/* Multicast, ::/96 (which includes loopback), and IPv4-mapped addresses. */
		if ((source->high & 0xff) == 0xff || (!source->high && (!third || third == bpf_htonl(0xffff))))
			return SLW_MARTIAN;
		return source->high == destination->high && source->low == destination->low ? SLW_LAND : UNDECIDED;
	}
}

static __always_inline int check_tcp(struct packet *p)
{
	const __u8 *tcp = p->l4;
	__u32 header;
	__u8 flags;

	if (p->rest < sizeof(struct tcphdr))
		return SLW_L4_LENGTH;
	if (!IS_READABLE(p, tcp, sizeof(struct tcphdr)))
		return SLW_ACCEPTED;
	header = (tcp[12] >> 4) * 4;
	if (header < sizeof(struct tcphdr) || header > p->rest)
		return SLW_L4_LENGTH;
	if (!p->source_port)
		return SLW_PORT_ZERO;
	flags = tcp[13];
	if (!(flags & (TCP_SYN | TCP_RST | TCP_ACK)) || (flags & TCP_SYN && flags & (TCP_FIN | TCP_RST)))
		return SLW_TCP_FLAGS;
	if ((flags & (TCP_SYN | TCP_ACK)) != TCP_SYN)
		return SLW_ESTABLISHED;
	if (p->rest > header)
		p->cost = 4;
	return SLW_ACCEPTED;
}

static __always_inline int check_udp(struct packet *p, const struct slw_policy *policy)
{
	const struct udphdr *udp = p->l4;
	__u32 length, n, segment = segment_size(p);

	if (p->first_fragment)
		return SLW_FRAGMENT;
	if (p->rest < sizeof(*udp))
		return SLW_L4_LENGTH;
	if (!IS_READABLE(p, udp, sizeof(*udp)))
		return SLW_ACCEPTED;
	length = bpf_ntohs(udp->len);
	if (length < sizeof(*udp) || length > p->rest)
		return SLW_L4_LENGTH;
	if (!p->source_port)
		return SLW_PORT_ZERO;
	if (p->source_port < 1024)
		return SLW_SOURCE_PORT;
	n = length - sizeof(*udp);
	if (!segment || n <= segment)
		return check_content(p, policy, (const __u8 *)(udp + 1), n);
	p->datagrams = (n + segment - 1) / segment;
	return check_joined_content(p->ctx, p->role, distance(p->data, udp + 1), n);
}

static __always_inline int check_limits(const struct packet *p, struct source_meta source)
{
	if (p->datagrams)
		return check_joined_limits(p->prefix_hash, p->role, p->udp_port, p->datagrams, pack_meta(source));
	return check_any_source(p->prefix_hash, p->role, p->udp_port, p->cost, pack_meta(source));
}

static __always_inline int find_role(struct packet *p)
{
	const __be16 *ports = p->l4;
	__be16 destination_port;

	if (p->rest < 4 || !IS_READABLE(p, ports, 4))
		return SLW_NOT_GUARDED;
	p->source_port = bpf_ntohs(ports[0]);
	destination_port = ports[1];
	if (p->protocol == IPPROTO_TCP) {
		p->role = READ(slw_ports.tcp[destination_port]);
		if (p->role && is_protected(destination_port)) {
			p->role = SLW_ROLE_NONE;
			return SLW_PROTECTED_PORT;
		}
	} else {
		p->role = READ(slw_ports.udp[destination_port]);
		p->udp_port = bpf_ntohs(destination_port);
	}
	if (p->role == SLW_ROLE_NONE || p->role >= SLW_ROLE_MAX) {
		p->role = SLW_ROLE_NONE;
		return SLW_NOT_GUARDED;
	}
	return UNDECIDED;
}

#endif
