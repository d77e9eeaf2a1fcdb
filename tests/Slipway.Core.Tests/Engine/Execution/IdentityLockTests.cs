using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Execution;

public sealed class IdentityLockTests : IDisposable
{
    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 0);

    private readonly FakeLease _lease = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_second_switch_begins_only_when_the_first_has_ended()
    {
        var first = await Lock("ann").AcquireAsync("main", Cancel);
        var second = Lock("bob").AcquireAsync("main", Cancel);

        await Task.Delay(IdentityLock.Duration * 3, _world.Time, Cancel);
        Assert.False(second.IsCompleted);

        await first.DisposeAsync();
        await using var held = await second;
        Assert.Equal("bob", (await _lease.LeaseAsync(Cancel)).Holder);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(7)]
    public async Task A_run_keeps_its_lock_while_each_answer_takes_longer_than_the_time_between_renewals(int seconds)
    {
        var slow = Stub.Create<ILeases>(
            (_, args) =>
                args is [CancellationToken token]
                    ? ReadSlowlyAsync(token)
                    : _lease.TryHoldAsync((SharedLease)args[0]!, (string?)args[1], IdentityLock.Duration, Cancel)
        );
        await using var held = await Lock("ann", slow).AcquireAsync("main", Cancel);

        var refusal = await Assert.ThrowsAsync<SlipwayException>(() => Lock("bob").AcquireAsync("main", Cancel));

        Assert.Equal("another run is still switching main: ann", refusal.Message);

        async Task<SharedLease> ReadSlowlyAsync(CancellationToken token)
        {
            var seen = await _lease.LeaseAsync(token);
            await Task.Delay(TimeSpan.FromSeconds(seconds), _world.Time, token);
            return seen;
        }
    }

    [Theory]
    [InlineData("ann", true)]
    [InlineData("bob", false)]
    public async Task The_lease_of_a_killed_run_is_taken_over_and_by_its_own_folder_at_once(string next, bool isAtOnce)
    {
        await GiveToAsync("ann");

        var taking = Lock(next).AcquireAsync("main", Cancel);

        Assert.Equal(isAtOnce, taking.IsCompleted);
        await using var held = await taking;
    }

    [Fact]
    public async Task A_run_that_has_lost_the_lease_makes_no_further_step()
    {
        var ann = Lock("ann");
        await using var held = await ann.AcquireAsync("main", Cancel);
        await ann.ThrowIfLostAsync();

        await GiveToAsync("bob");
        await Task.Delay(IdentityLock.Duration, _world.Time, Cancel);

        Assert.True((await Assert.ThrowsAsync<SlipwayException>(ann.ThrowIfLostAsync)).IsBusy);
    }

    [Fact]
    public async Task A_lease_is_given_back_although_a_late_renewal_comes_between()
    {
        var lateRenewals = 1;
        var lease = Stub.Create<ILeases>(
            (_, args) => args is [SharedLease seen, var holder, ..] ? WriteAsync(seen, (string?)holder) : _lease.LeaseAsync(Cancel)
        );
        var held = await Lock("ann", lease).AcquireAsync("main", Cancel);

        await held.DisposeAsync();

        Assert.Null((await _lease.LeaseAsync(Cancel)).Holder);

        Task<bool> WriteAsync(SharedLease seen, string? holder)
        {
            if (holder is null && lateRenewals-- > 0)
            {
                _lease.GiveTo("ann");
            }

            return _lease.TryHoldAsync(seen, holder, IdentityLock.Duration, Cancel);
        }
    }

    private async Task GiveToAsync(string holder)
    {
        while (!await _lease.TryHoldAsync(await _lease.LeaseAsync(Cancel), holder, IdentityLock.Duration, Cancel))
        {
            // A renewal came between.
        }
    }

    private IdentityLock Lock(string me, ILeases? lease = null) =>
        new(_ => lease ?? _lease, () => me, new(new CompositeReporter(), _world.Time), _world.Time);
}
