using System.Globalization;
using Slipway.Core.Spec;
using Slipway.Testing.Specs;

namespace Slipway.Core.Tests.Spec;

public sealed class MaintenanceWindowTests
{
    [Theory]
    // Saturday, and the night that ends on Sunday.
    [InlineData("Sat 22:00-02:00 UTC", "2026-08-01T21:59:59Z", false)]
    [InlineData("Sat 22:00-02:00 UTC", "2026-08-01T22:00:00Z", true)]
    [InlineData("Sat 22:00-02:00 UTC", "2026-08-02T01:59:59Z", true)]
    [InlineData("Sat 22:00-02:00 UTC", "2026-08-02T02:00:00Z", false)]
    [InlineData("Fri-Mon 02:00-03:00 UTC", "2026-08-03T02:30:00Z", true)]
    [InlineData("Fri-Mon 02:00-03:00 UTC", "2026-08-04T02:30:00Z", false)]
    [InlineData("daily 00:00-00:00 UTC", "2026-08-04T12:00:00Z", true)]
    // Two hours ahead of UTC in summer, one in winter.
    [InlineData("Sat 02:00-06:00 Europe/Berlin", "2026-08-01T00:00:00Z", true)]
    [InlineData("Sat 02:00-06:00 Europe/Berlin", "2026-12-05T00:30:00Z", false)]
    // The night in which clocks go from 2 to 3: the window opens when there is such a time again.
    [InlineData("Sun 02:30-04:00 Europe/Berlin", "2026-03-29T00:59:00Z", false)]
    [InlineData("Sun 02:30-04:00 Europe/Berlin", "2026-03-29T01:01:00Z", true)]
    [InlineData("Sun 02:30-04:00 Europe/Berlin", "2026-03-29T02:00:00Z", false)]
    public void It_is_open_by_the_clock_of_its_zone(string window, string time, bool open) =>
        Assert.Equal(open, MaintenanceWindow.Read(window)!.Contains(At(time)));

    [Theory]
    [InlineData("Sat 02:00-06:00 Europe/Berlin", "2026-08-01T00:00:00Z", "2026-08-08T02:00:00+02:00")]
    [InlineData("Mon,Wed 02:00-06:00 UTC", "2026-08-03T12:00:00Z", "2026-08-05T02:00:00Z")]
    public void The_next_one_is_told(string window, string time, string next) =>
        Assert.Equal(At(next), MaintenanceWindow.Read(window)!.NextStart(At(time)));

    [Theory]
    [InlineData("Sat 02:00-06:00 Europe/Atlantis")]
    [InlineData("Sat 02:00-24:01 UTC")]
    [InlineData("Sat 02:00-06:00")]
    [InlineData("Samstag 02:00-06:00 UTC")]
    public void Another_form_and_an_unknown_zone_are_no_window(string text) => Assert.Null(MaintenanceWindow.Read(text));

    [Theory]
    [InlineData("Sat 2:00-6:00 UTC", "Sat 02:00-06:00 UTC")]
    [InlineData("Sat 00:00-24:00 UTC", "Sat 00:00-00:00 UTC")]
    [InlineData("sat,sun 22:00-24:00 UTC", "Sat,Sun 22:00-00:00 UTC")]
    [InlineData("Saturday, Tues 02:00 - 06:00 UTC", "Tue,Sat 02:00-06:00 UTC")]
    [InlineData("Mo..Fr 22:00–2:00 UTC", "Mon-Fri 22:00-02:00 UTC")]
    [InlineData("weekends 10pm to 2:30 AM Europe/Berlin", "Sat,Sun 22:00-02:30 Europe/Berlin")]
    [InlineData("Every day 12am-12pm UTC", "daily 00:00-12:00 UTC")]
    public void Days_and_hours_may_be_written_in_many_ways(string text, string plain)
    {
        var window = Assert.Single(Read(text).Spec!.MaintenanceWindows);
        var week = Enumerable.Range(0, 7 * 48).Select(step => At("2026-08-01T00:00:00Z").AddMinutes(30 * step)).ToList();

        Assert.Equal(week.Select(MaintenanceWindow.Read(plain)!.Contains), week.Select(window.Contains));
    }

    [Theory]
    [InlineData("Samstag 02:00-06:00 UTC", "the days, such as")]
    [InlineData("02:00-06:00 UTC", "the days, such as")]
    [InlineData("Sat 02:00-25:00 UTC", "the hours")]
    [InlineData("Sat 9:00-5:00 UTC", "the hours")]
    [InlineData("Sat 2:00-6:00pm UTC", "the hours")]
    [InlineData("Sat 02:00-06:00", "the time zone")]
    [InlineData("Sat 02:00-06:00 +02:00", "the time zone")]
    public void The_hint_names_the_part_that_is_wrong(string text, string part) =>
        Assert.Contains(
            part,
            Assert.Single(Read(text).Findings, one => one.Path == "maintenanceWindows[0]").Hint,
            StringComparison.Ordinal
        );

    private static SpecResult Read(string window) => SpecReader.Read("c", $"{GoodSpecs.Minimal}\nmaintenanceWindows: ['{window}']");

    private static DateTimeOffset At(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture);
}
