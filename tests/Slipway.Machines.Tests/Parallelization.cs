// One machine for each kernel. A machine waits about half of its time for the next status of the agent.
[assembly: Xunit.v3.Parallelization(MaxThreads = 3)]
