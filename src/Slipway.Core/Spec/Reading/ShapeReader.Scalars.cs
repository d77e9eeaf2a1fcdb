using System.Globalization;
using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Reading;

internal sealed partial class ShapeReader
{
    private SpecValue? ReadScalar(string path, YamlScalarNode node, ValueShape shape)
    {
        var fits = shape switch
        {
            TextShape text => FitsText(path, node, text),
            ChoiceShape choice => FitsChoice(path, node, choice),
            IntegerShape integer => FitsInteger(path, node, integer),
            BooleanShape boolean => FitsBoolean(path, node, boolean),
            _ => WrongKind(path, node, shape) is not null,
        };
        return fits ? new SpecValue(path, shape, node) : null;
    }

    private bool FitsText(string path, YamlScalarNode node, TextShape shape)
    {
        var text = node.Value ?? "";
        var kind = YamlScalars.KindOf(node);
        if (kind is not YamlScalarKind.Text && !shape.AnyScalar)
        {
            var isRight = shape.Format.IsValid(text);
            Refuse(
                path,
                node,
                $"found {Name(kind)} {Excerpt.Quote(text)}",
                shape.Format.Expected,
                isRight ? $"put quotes around it: \"{text}\"" : shape.Format.Hint(text)
            );
            return false;
        }

        if (!shape.Format.IsValid(text))
        {
            var hint = text.Trim() != text && shape.Format.IsValid(text.Trim()) ? "remove the space around it" : shape.Format.Hint(text);
            Refuse(
                path,
                node,
                $"{(shape.Format.IsSensitive ? "this" : Excerpt.Quote(text))} is not {shape.Format.Name}",
                shape.Format.Expected,
                hint
            );
            return false;
        }

        return true;
    }

    private bool FitsChoice(string path, YamlScalarNode node, ChoiceShape shape)
    {
        var text = node.Value ?? "";
        if (shape.Find(text) is not null)
        {
            return true;
        }

        // Never suggest 'on', which is one letter away from words that mean the opposite, such as 'non'.
        var similar = DidYouMean.Suggest(text, shape.Choices.Except(["on"]));
        Refuse(path, node, $"found {Excerpt.Quote(text)}", shape.Kind, similar is null ? null : $"did you mean '{similar}'?");
        return false;
    }

    private bool FitsInteger(string path, YamlScalarNode node, IntegerShape shape)
    {
        var text = node.Value ?? "";
        if (
            YamlScalars.KindOf(node) is YamlScalarKind.Integer
            && int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            && number >= shape.Minimum
            && number <= shape.Maximum
            // Leading zeros are ambiguous: 010 is ten in YAML 1.2 and eight in YAML 1.1.
            && number.ToString(CultureInfo.InvariantCulture) == text
        )
        {
            return true;
        }

        var isQuoted = YamlScalars.KindOf(node) is YamlScalarKind.Text && YamlScalars.KindOf(text) is YamlScalarKind.Integer;
        var meant = LenientValueParser.FindNumber(text);
        var hint =
            isQuoted ? "without quotes"
            : meant >= shape.Minimum && meant <= shape.Maximum ? $"write {meant}"
            : null;
        Refuse(path, node, $"found {(isQuoted ? "text " : "")}{Excerpt.Quote(text)}", shape.Kind, hint);
        return false;
    }

    private bool FitsBoolean(string path, YamlScalarNode node, BooleanShape shape)
    {
        var text = node.Value ?? "";
        var meant = BooleanShape.Parse(text);
        if (meant is true || (meant is false && !shape.OnlyTrue))
        {
            return true;
        }

        Refuse(path, node, $"found {Excerpt.Quote(text)}", shape.Kind, meant is false ? "remove the key" : null);
        return false;
    }

    /// <summary>
    /// Reports an invalid value. A value that looks like a variable gets no spelling hint, which would only turn the variable's name into
    /// the value.
    /// </summary>
    private void Refuse(string path, YamlScalarNode node, string message, string expected, string? hint) =>
        findings.Error(
            path,
            node,
            message,
            expected,
            Excerpt.HasVariable(node.Value) ? "Slipway does not expand variables; write the value instead" : hint
        );

    private static string? HintForText(YamlSequenceNode list, TextFormat format)
    {
        if (format.ListHint(list.Texts()) is { } hint)
        {
            return hint;
        }

        return list.Texts() is [var only] && format.IsValid(only) ? "write it without the brackets or the dash" : null;
    }

    private static string HintForList(string text, TextFormat format)
    {
        var items = text.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
        if (format.IsValid(text))
        {
            items = [text];
        }

        return items.Length > 0 && items.All(format.IsValid) && Excerpt.Quote(text, 200) == $"'{text}'"
            ? $"write [{string.Join(", ", items.Select(YamlScalars.Write))}]"
            : $"write a list, such as [{YamlScalars.Write(format.Example)}]";
    }

    private static string Name(YamlScalarKind kind) =>
        kind switch
        {
            YamlScalarKind.Boolean => "the boolean",
            YamlScalarKind.Null => "the null",
            _ => "the number",
        };
}
