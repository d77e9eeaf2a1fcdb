using Slipway.Rehearsal;

namespace Slipway.Testing.Simulation;

/// <summary>Prepares the thread pool that all tests share, so that one test's work does not hold up the virtual clock of another.</summary>
internal static class SharedPool
{
    /// <summary>Well above MaxThreads in TestOrder.cs. Each running test may keep a thread, and the queue must stay mostly empty.</summary>
    private const int Threads = 32;

    public static void Prepare()
    {
        ThreadPool.SetMinThreads(Math.Max(Threads, Environment.ProcessorCount), 1);
        ClockUsers.JoinNone();
    }
}
