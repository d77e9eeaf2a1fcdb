// Hands each frame on standard input to a loaded program of the filter by BPF_PROG_TEST_RUN, and prints what that returns.
#include <err.h>
#include <linux/bpf.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

// The context and the frame follow it.
struct request {
	__u32 is_tcx;
	__u32 context_size;
	__u32 frame_size;
};

static int bpf(int command, union bpf_attr *attributes)
{
	return syscall(SYS_bpf, command, attributes, sizeof(*attributes));
}

// An older program of the name may be of an agent that has just ended.
static int open_newest(const char *name)
{
	static union bpf_attr next, by_id, about;
	int newest = -1;

	for (next.start_id = 0; !bpf(BPF_PROG_GET_NEXT_ID, &next); next.start_id = next.next_id) {
		struct bpf_prog_info info = {};

		by_id.prog_id = next.next_id;
		about.info.bpf_fd = bpf(BPF_PROG_GET_FD_BY_ID, &by_id);
		about.info.info = (long)&info;
		about.info.info_len = sizeof(info);
		if (!bpf(BPF_OBJ_GET_INFO_BY_FD, &about) && !strcmp(info.name, name))
			newest = about.info.bpf_fd;
	}
	if (newest < 0)
		errx(1, "%s is not loaded", name);
	return newest;
}

int main(void)
{
	static char bytes[65536];
	int xdp = open_newest("slw_xdp_frags"), tcx = open_newest("slw_tcx");
	struct request request;

	while (fread(&request, sizeof(request), 1, stdin)) {
		size_t size = request.context_size + request.frame_size;
		union bpf_attr run;

		if (size > sizeof(bytes) || !fread(bytes, size, 1, stdin))
			errx(1, "cannot read a request of %zu bytes", size);
		memset(&run, 0, sizeof(run));
		run.test.prog_fd = request.is_tcx ? tcx : xdp;
		run.test.ctx_in = request.context_size ? (long)bytes : 0;
		run.test.ctx_size_in = request.context_size;
		run.test.data_in = (long)(bytes + request.context_size);
		run.test.data_size_in = request.frame_size;
		if (bpf(BPF_PROG_TEST_RUN, &run))
			err(1, "running on %u bytes", request.frame_size);
		printf("%d\n", (int)run.test.retval);
	}
	return 0;
}
