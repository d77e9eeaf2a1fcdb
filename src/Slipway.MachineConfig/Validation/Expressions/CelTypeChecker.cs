using System.Text.RegularExpressions;

namespace Slipway.MachineConfig.Validation.Expressions;

/// <summary>
/// Parses a CEL expression and infers its type, reporting unknown names and type mismatches. CEL features that are not modeled here, such
/// as a macro's result, get the type <see cref="CelType.Any"/>.
/// </summary>
internal sealed partial class CelTypeChecker
{
    private const int Deepest = 100;

    private static readonly string[][] s_operators =
    [
        ["||"],
        ["&&"],
        ["==", "!=", "<", "<=", ">", ">=", "in"],
        ["+", "-"],
        ["*", "/", "%"],
    ];

    private static readonly Dictionary<string, CelType> s_functions = new(StringComparer.Ordinal)
    {
        ["size"] = CelType.Int,
        ["int"] = CelType.Int,
        ["uint"] = CelType.Uint,
        ["double"] = CelType.Double,
        ["string"] = CelType.String,
        ["bytes"] = CelType.Bytes,
        ["bool"] = CelType.Bool,
        ["duration"] = CelType.Duration,
        ["has"] = CelType.Bool,
        ["matches"] = CelType.Bool,
        ["glob"] = CelType.Bool,
        ["mac"] = CelType.String,
        ["multiply_qos_vectors"] = CelType.Double,
        ["timestamp"] = CelType.Any,
        ["type"] = CelType.Any,
        ["dyn"] = CelType.Any,
        ["startsWith"] = CelType.Bool,
        ["endsWith"] = CelType.Bool,
        ["contains"] = CelType.Bool,
        ["hasValue"] = CelType.Bool,
        ["all"] = CelType.Bool,
        ["exists"] = CelType.Bool,
        ["exists_one"] = CelType.Bool,
        ["map"] = CelType.List,
        ["filter"] = CelType.List,
    };

    /// <summary>All string functions that CEL has without its strings extension, which Talos does not load.</summary>
    private static readonly string[] s_textFunctions = ["contains", "startsWith", "endsWith", "matches", "size"];

    private readonly ExpressionScope _scope;
    private readonly string[] _tokens;
    private readonly HashSet<string> _bound = new(StringComparer.Ordinal);
    private int _at;
    private int _depth;

    public CelTypeChecker(string text, ExpressionScope scope)
    {
        _scope = scope;
        var matches = Token().Matches(text);
        var read = matches.Sum(match => match.Length);
        _tokens =
        [
            .. matches
                .Select(match => match.Value.Trim())
                .Where(token => token.Length > 0 && !token.StartsWith("//", StringComparison.Ordinal)),
        ];
        if (read != text.Length)
        {
            throw new ExpressionException("the expression contains an invalid character");
        }
    }

    private string Next => _at < _tokens.Length ? _tokens[_at] : "";

    public CelType Type()
    {
        var type = Condition();
        return _at == _tokens.Length ? type : throw new ExpressionException($"'{Next}' is not allowed at this position");
    }

    private CelType Condition()
    {
        if (++_depth > Deepest)
        {
            throw new ExpressionException("the expression is nested too deeply");
        }

        var type = Binary(0);
        if (TryConsume("?"))
        {
            RequireType(type, CelType.Bool, "?");
            var left = Binary(0);
            Expect(":");
            var right = Condition();
            RequireType(right, left, ":");
            type = left == CelType.Any ? right : left;
        }

        _depth--;
        return type;
    }

    private CelType Binary(int level)
    {
        if (level == s_operators.Length)
        {
            return Unary();
        }

        var left = Binary(level + 1);
        while (s_operators[level].Contains(Next))
        {
            var name = _tokens[_at++];
            var right = Binary(level + 1);
            if (level < 2)
            {
                RequireType(left, CelType.Bool, name);
                RequireType(right, CelType.Bool, name);
            }
            else if (name != "in")
            {
                RequireType(right, left, name);
            }

            if (level <= 2)
            {
                left = CelType.Bool;
            }
            else if (left == CelType.Any)
            {
                left = right;
            }
        }

        return left;
    }

    private CelType Unary()
    {
        if (TryConsume("!"))
        {
            var type = Unary();
            RequireType(type, CelType.Bool, "!");
            return type;
        }

        return TryConsume("-") ? Unary() : Member(Primary());
    }

    private CelType Member(CelType type)
    {
        while (true)
        {
            if (TryConsume("."))
            {
                TryConsume("?");
                var name = _at < _tokens.Length ? _tokens[_at++] : throw new ExpressionException("a name is missing after '.'");
                type =
                    Next == "("
                        ? Call(name, type)
                        : ExpressionScope.Field(type, name) ?? throw new ExpressionException($"{type} has no field {name}");
            }
            else if (TryConsume("["))
            {
                Condition();
                Expect("]");
                type = type.Element ?? CelType.Any;
            }
            else
            {
                return type;
            }
        }
    }

    private CelType Primary()
    {
        var token = _at < _tokens.Length ? _tokens[_at++] : throw new ExpressionException("the expression ends too early");
        switch (token[0])
        {
            case '(':
                var type = Condition();
                Expect(")");
                return type;
            case '[' or '{':
                Arguments(token == "[" ? "]" : "}");
                return token == "[" ? CelType.List : CelType.Any;
            case '"' or '\'':
                return CelType.String;
            case (>= '0' and <= '9') or '.' when token != ".":
                return NumberType(token);
            case var first when char.IsAsciiLetter(first) || first == '_':
                var isPrefixedLiteral = token[^1] is '"' or '\'';
                if (!isPrefixedLiteral)
                {
                    return Name(token);
                }

                return first is 'b' or 'B' ? CelType.Bytes : CelType.String;
            default:
                throw new ExpressionException($"'{token}' is not allowed at this position");
        }
    }

    private static CelType NumberType(string token)
    {
        if (token[^1] is 'u' or 'U')
        {
            return CelType.Uint;
        }

        var isHex = token.StartsWith("0x", StringComparison.Ordinal);
        return !isHex && token.AsSpan().ContainsAny('.', 'e', 'E') ? CelType.Double : CelType.Int;
    }

    private CelType Name(string name) =>
        name switch
        {
            "true" or "false" => CelType.Bool,
            "null" => CelType.Any,
            _ when Next == "(" => Call(name, null),
            _ when _bound.Contains(name) || name == "optional" => CelType.Any,
            _ => _scope.Variables.GetValueOrDefault(name)
                ?? throw new ExpressionException($"'{name}' is not a variable that this expression can use"),
        };

    /// <summary>
    /// Infers the type of a function or macro call. A macro's first argument declares the variable that its second argument uses.
    /// </summary>
    private CelType Call(string name, CelType? target)
    {
        _at++;
        if (target is not null && name is "all" or "exists" or "exists_one" or "map" or "filter")
        {
            _bound.Add(Next);
        }

        var arguments = Arguments(")");
        if (target == CelType.String)
        {
            RequireTextFunction(name, arguments);
        }

        if (target is null)
        {
            return s_functions.GetValueOrDefault(name) ?? throw new ExpressionException($"there is no function {name}");
        }

        var result = name is "value" or "orValue" ? target.Element : s_functions.GetValueOrDefault(name);
        return result ?? CelType.Any;
    }

    private static void RequireTextFunction(string name, List<CelType> arguments)
    {
        if (!s_textFunctions.Contains(name))
        {
            throw new ExpressionException($"strings have no function {name}; they have {string.Join(", ", s_textFunctions)}");
        }

        arguments.ForEach(argument => RequireType(argument, CelType.String, name));
    }

    private List<CelType> Arguments(string end)
    {
        var types = new List<CelType>();
        while (!TryConsume(end))
        {
            types.Add(Condition());
            if (Next != end && !TryConsume(",") && !TryConsume(":"))
            {
                throw new ExpressionException($"'{end}' is missing");
            }
        }

        return types;
    }

    private bool TryConsume(string token)
    {
        var found = Next == token;
        _at += found ? 1 : 0;
        return found;
    }

    private void Expect(string token)
    {
        if (!TryConsume(token))
        {
            throw new ExpressionException($"'{token}' is missing");
        }
    }

    private static void RequireType(CelType type, CelType wanted, string name)
    {
        if (!type.Fits(wanted))
        {
            throw new ExpressionException($"{name} does not accept {type} where it needs {wanted}");
        }
    }

    // Anchored with \G, because otherwise an unterminated string would be rescanned from each quote inside it.
    [GeneratedRegex(
        """\G(\s+|//[^\n]*|[rRbB]{0,2}("([^"\\\n]|\\.)*"|'([^'\\\n]|\\.)*')"""
            + """|0x[0-9a-fA-F]+[uU]?|([0-9]+(\.[0-9]+)?|\.[0-9]+)([eE][-+]?[0-9]+)?[uU]?"""
            + """|[A-Za-z_][A-Za-z0-9_]*|\|\||&&|[=!<>]=|[-+*/%<>!?:.,()\[\]{}])""",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Token();
}
