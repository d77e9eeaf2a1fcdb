// Many tests wait for a virtual clock or for helm.
[assembly: Xunit.v3.Parallelization(MaxThreads = 5)]
