/* SPDX-License-Identifier: GPL-2.0 */
/* A flood with honest senders inside it, and the socket filter that counts whose packets arrived and after how long. */
#include "../Xdp/contenders.bpf.c"
#include <linux/udp.h>

#define NOTE_AT 8     /* in the payload, behind the tag */
#define STEP	10000 /* nanoseconds */
#define STEPS	16384

#define TURNS	31000

enum sender { BY_STAKE, FAST, OWNER, STRANGER, FLOOD, SENDERS };

struct note {
	__u64 arrived; /* at the ring */
	__u64 sender;
};

struct stream {
	__u64 began;
	__u64 interval; /* nanoseconds from one packet to the next */
	__u64 number;	/* of the next packet */
	__u64 counted_from; /* the time of the first packet that counts */
	__u64 honest_every;
	__u64 first_source; /* of the flood */
	__u64 sources;
	__u64 is_fragments;
	struct {
		__be32 address;
		__u32 sender;
	} turns[TURNS];		      /* of the honest packets */
	__u32 delays[SENDERS][STEPS]; /* packets by their delay; the last step holds all that is longer */
} stream SEC(".data.stream");

SEC("xdp/devmap")
int send_mixed(struct xdp_md *ctx)
{
	struct iphdr *ip = (void *)(long)ctx->data + ETH_HLEN;
	struct note *note = (void *)(ip + 1) + sizeof(struct udphdr) + NOTE_AT;
	__u64 number = stream.number++;

	if ((void *)(note + 1) > (void *)(long)ctx->data_end)
		return XDP_DROP;
	note->arrived = stream.began + number * stream.interval;
	if (number % stream.honest_every == 0) {
		__u64 turn = number / stream.honest_every % TURNS;

		asm volatile("" : "+r"(turn)); /* or the compiler leaves out the comparison, which the verifier needs */
		if (turn >= TURNS)
			return XDP_DROP;
		note->sender = stream.turns[turn].sender;
		ip->saddr = stream.turns[turn].address;
	} else {
		note->sender = FLOOD;
		ip->saddr = bpf_htonl(stream.first_source + (bpf_get_prandom_u32() * stream.sources >> 32));
		if (stream.is_fragments)
			ip->frag_off = bpf_htons(1480 / 8);
	}
	return finish(ctx);
}

/* No filter can do better than this one, which is told what the flood is. */
SEC("xdp")
int ideal(struct xdp_md *ctx)
{
	struct note *note = (void *)(long)ctx->data + ETH_HLEN + sizeof(struct iphdr) + sizeof(struct udphdr) + NOTE_AT;

	return (void *)(note + 1) <= (void *)(long)ctx->data_end && note->sender == FLOOD ? XDP_DROP : XDP_PASS;
}

SEC("socket")
int count(struct __sk_buff *skb)
{
	__u64 now = bpf_ktime_get_ns(), step;
	struct note note;

	if (bpf_skb_load_bytes(skb, sizeof(struct udphdr) + NOTE_AT, &note, sizeof(note)))
		return 0;
	step = (now - note.arrived) / STEP;
	asm volatile("" : "+r"(step)); /* or the comparison is made before the division, where the verifier learns nothing */
	if (step >= STEPS)
		step = STEPS - 1;
	if (note.sender < SENDERS && note.arrived >= stream.counted_from)
		__sync_fetch_and_add(&stream.delays[note.sender][step], 1);
	return 0;
}
