// Most tests wait for the kernel or for the next status of an agent.
[assembly: Xunit.v3.Parallelization(MaxThreads = 5)]
