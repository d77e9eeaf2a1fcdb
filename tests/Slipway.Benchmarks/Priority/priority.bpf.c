/* SPDX-License-Identifier: GPL-2.0 */
/* Generates a flood with honest senders inside it. Each packet carries a label, by which the receiver counts it. */
#include "../Xdp/contenders.bpf.c"
#include <linux/in.h>
#include <linux/pkt_cls.h>
#include <linux/udp.h>

#define LABEL_OFFSET	  (ETH_HLEN + sizeof(struct iphdr) + sizeof(struct udphdr) + 8)
#define HONEST_PER_SECOND 31000
#define PHASES		  4

enum sender { BY_STAKE, FAST, SPOOFED, UNKNOWN, FLOOD, SENDERS };

struct label {
	__u8 phase;
	__u8 sender;
};

struct stream {
	__u64 phase;
	__u64 per_second;   /* honest packets and the flood together */
	__u64 first_source; /* of the flood */
	__u64 sources;
	__u64 is_fragments;
	__u64 ports; /* of the flood, from the frame's port on */
	__u64 socket_port;
	__u64 sent[PHASES][SENDERS];
	struct {
		__be32 address;
		__u16 sender;
		__u16 port;
	} honest[HONEST_PER_SECOND];
} stream SEC(".data.stream");

static __always_inline __u64 random_below(__u64 bound)
{
	__u64 number = bpf_get_prandom_u32() * bound >> 32;

	barrier_var(number); /* keeps the caller's bounds check in a form that the verifier understands */
	return number;
}

SEC("xdp/devmap")
int send_mixed(struct xdp_md *ctx)
{
	struct iphdr *ip = (void *)(long)ctx->data + ETH_HLEN;
	struct udphdr *udp = (void *)(ip + 1);
	struct label *label = (void *)(long)ctx->data + LABEL_OFFSET;
	__u64 draw = random_below(stream.per_second);
	__u64 phase = stream.phase;
	__u64 sender = FLOOD;

	if ((void *)(label + 1) > (void *)(long)ctx->data_end)
		return XDP_DROP;
	if (draw < HONEST_PER_SECOND) {
		sender = stream.honest[draw].sender;
		ip->saddr = stream.honest[draw].address;
		udp->dest = bpf_htons(stream.honest[draw].port);
	} else {
		ip->saddr = bpf_htonl(stream.first_source + random_below(stream.sources));
		udp->dest = bpf_htons(bpf_ntohs(udp->dest) + random_below(stream.ports));
		if (stream.is_fragments)
			ip->frag_off = bpf_htons(1480 / 8);
	}
	barrier_var(sender);
	if (phase >= PHASES || sender >= SENDERS)
		return XDP_DROP;
	*label = (struct label){.phase = phase, .sender = sender};
	stream.sent[phase][sender]++;
	return finish(ctx);
}

/* No filter can do better than this one, which reads the label. */
SEC("xdp")
int ideal(struct xdp_md *ctx)
{
	struct label *label = (void *)(long)ctx->data + LABEL_OFFSET;

	return (void *)(label + 1) <= (void *)(long)ctx->data_end && label->sender == FLOOD ? XDP_DROP : XDP_PASS;
}

/* Turns every packet that passes the filter into a datagram for one socket, so that all of them use the same capacity. */
SEC("tc")
int deliver(struct __sk_buff *skb)
{
	struct iphdr *ip = (void *)(long)skb->data + ETH_HLEN;
	struct udphdr *udp = (void *)(ip + 1);

	if ((void *)(udp + 1) <= (void *)(long)skb->data_end && skb->protocol == bpf_htons(ETH_P_IP) && ip->protocol == IPPROTO_UDP) {
		__be16 offset = ip->frag_off;

		udp->dest = bpf_htons(stream.socket_port);
		ip->frag_off = 0;
		bpf_l3_csum_replace(skb, ETH_HLEN + offsetof(struct iphdr, check), offset, 0, sizeof(offset));
	}
	return TC_ACT_OK;
}
