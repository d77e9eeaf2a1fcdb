using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Slipway.Cli.Output;
using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Reporting;
using Slipway.Core.Serialization;
using Slipway.Extension.Oci;

namespace Slipway.Repository.Tests.Released;

/// <summary>Generated contexts must write and read as the serializer does by reflection, which released versions used.</summary>
public sealed class GeneratedJsonTests
{
    private static readonly Type[] s_types =
    [
        .. new[] { typeof(ResultJson), typeof(StateJson), typeof(OciJson) }.SelectMany(type => type.Assembly.GetTypes()),
    ];

    private static readonly JsonSerializerContext[] s_contexts =
    [
        .. s_types
            .Where(type => type.IsAssignableTo(typeof(JsonSerializerContext)))
            .Select(type => (JsonSerializerContext)type.GetProperty("Default")!.GetValue(null)!),
    ];

    [Fact]
    public void Fields_have_the_same_names_and_order() =>
        Assert.All(s_contexts.SelectMany(Records), type => Assert.Equal(Names(Reflected(type.Options, type.Type)), Names(type)));

    [Fact]
    public void A_field_that_is_missing_has_the_same_value() =>
        Assert.All(s_contexts.Where(context => context is not (ResultJson or RunJson)).SelectMany(Records).Where(IsRead), type =>
        {
            var generated = Lenient(type.Options, type.Options.TypeInfoResolver!, type.Type);
            Assert.Equal(FromNothing(Lenient(type.Options, ReflectedJson.Resolver, type.Type)), FromNothing(generated));
        });

    [Fact]
    public void Enums_have_the_names_that_the_serializer_gives_them()
    {
        var theirs = new JsonSerializerOptions(Json.Reflected);
        theirs.Converters.Insert(0, new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower));
        var values =
            from type in s_types
            where type.IsEnum && !type.ContainsGenericParameters
            // Also flags together, and a number without a name.
            from value in Enum.GetValues(type).Cast<object>().Append(Enum.ToObject(type, 3)).Append(Enum.ToObject(type, 127))
            select value;

        Assert.All(values, value =>
        {
            var text = JsonSerializer.Serialize(value, theirs);
            Assert.Equal(text, JsonSerializer.Serialize(value, Json.Reflected));
            Assert.Equal(value, JsonSerializer.Deserialize(text, value.GetType(), Json.Reflected));
        });
    }

    [Theory]
    [InlineData("\"vanished\"")]
    [InlineData("\"\"")]
    [InlineData("null")]
    [InlineData("true")]
    public void What_is_no_name_of_an_enum_is_refused(string text) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize(text, StateJson.Default.JournalLineKind));

    [Fact]
    public void A_journal_notes_a_callers_own_type()
    {
        var folder = Directory.CreateTempSubdirectory("slipway-note-");
        try
        {
            using var journal = FileJournal.Start(new StateFolder(folder.FullName), TimeProvider.System);
            journal.Note("mine", new { Day = DayOfWeek.Monday, Count = 2 });

            var line = File.ReadAllText(Path.Combine(journal.Folder, FileJournal.FileName));
            Assert.EndsWith(
                """
                "text":"mine","payload":{"day":"monday","count":2}}
                """,
                line.TrimEnd(),
                StringComparison.Ordinal
            );
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static IEnumerable<JsonTypeInfo> Records(JsonSerializerContext context) =>
        context
            .GetType()
            .GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Select(property => property.GetValue(context))
            .OfType<JsonTypeInfo>()
            .Where(type => type.Kind == JsonTypeInfoKind.Object && Nullable.GetUnderlyingType(type.Type) is null);

    /// <summary>Events, and the actions in them, are read back as plain JSON.</summary>
    private static bool IsRead(JsonTypeInfo type) =>
        !type.Type.IsAbstract && !type.Type.IsAssignableTo(typeof(RunEvent)) && type.Type != typeof(PlannedAction);

    private static JsonTypeInfo Reflected(JsonSerializerOptions options, Type type) => ReflectedJson.Resolver.GetTypeInfo(type, options)!;

    private static string[] Names(JsonTypeInfo type) =>
        [.. type.Properties.Where(property => property.Get is not null).Select(property => $"{type.Type.Name}.{property.Name}")];

    private static JsonTypeInfo Lenient(JsonSerializerOptions options, IJsonTypeInfoResolver resolver, Type type) =>
        new JsonSerializerOptions(options)
        {
            TypeInfoResolver = resolver.WithAddedModifier(info =>
                info.Properties.ToList().ForEach(property => property.IsRequired = false)
            ),
        }.GetTypeInfo(type);

    private static string[] FromNothing(JsonTypeInfo type)
    {
        var read = JsonSerializer.Deserialize("{}", type)!;
        return
        [
            .. type
                .Properties.Where(property => property is { Get: not null, Set: not null })
                .Select(property => $"{type.Type.Name}.{property.Name} = {JsonSerializer.Serialize(property.Get!(read))}"),
        ];
    }
}
