//! A JSON log formatter that writes directly into the buffer. The one in tracing-subscriber builds a map of values for
//! each span, stores it as text, and parses that text again for each event, and every request logs a line.

use std::fmt::{self, Write as _};
use std::time::SystemTime;

use time::OffsetDateTime;
use tracing::field::{Field, Visit};
use tracing::{Event, Subscriber};
use tracing_subscriber::field::RecordFields;
use tracing_subscriber::fmt::format::Writer;
use tracing_subscriber::fmt::{FmtContext, FormatEvent, FormatFields, FormattedFields};
use tracing_subscriber::registry::LookupSpan;

use super::audit;

/// Fields with this name prefix have a JSON value, such as a list or an object. The prefix is omitted from the output.
const JSON_FIELD_PREFIX: &str = "json.";

/// Enough for the line of an issued token, which is then built in one allocation.
const TYPICAL_LINE_BYTES: usize = 1000;

/// A writer that escapes text for a JSON string (RFC 8259 §7).
struct JsonEscaper<'a>(&'a mut String);

impl fmt::Write for JsonEscaper<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        // Without an early exit, the compiler checks many bytes at once.
        if text.bytes().filter(|byte| matches!(byte, ..0x20 | b'"' | b'\\')).count() == 0 {
            self.0.push_str(text);
            return Ok(());
        }
        for ch in text.chars() {
            match ch {
                '\n' => self.0.push_str("\\n"),
                '\r' => self.0.push_str("\\r"),
                '\t' => self.0.push_str("\\t"),
                '"' | '\\' => self.0.extend(['\\', ch]),
                ..' ' => write!(self.0, "\\u{:04x}", u32::from(ch))?,
                _ => self.0.push(ch),
            }
        }
        Ok(())
    }
}

/// Writes an RFC 3339 timestamp in UTC with microseconds. Formatting macros take ten times as long.
fn write_time(out: &mut String, system_time: SystemTime) -> fmt::Result {
    let date_time = OffsetDateTime::from(system_time);
    let mut text = *b"0000-00-00T00:00:00.000000Z";
    let mut put = |offset: usize, digits: usize, mut value: u32| {
        for digit in text.iter_mut().skip(offset).take(digits).rev() {
            *digit = b'0' + u8::try_from(value % 10).unwrap_or_default();
            value /= 10;
        }
    };
    put(0, 4, date_time.year().unsigned_abs());
    put(5, 2, u8::from(date_time.month()).into());
    put(8, 2, date_time.day().into());
    put(11, 2, date_time.hour().into());
    put(14, 2, date_time.minute().into());
    put(17, 2, date_time.second().into());
    put(20, 6, date_time.microsecond());
    out.write_str(str::from_utf8(&text).map_err(|_| fmt::Error)?)
}

/// Collects only an event's message.
struct MessageVisitor<'a>(&'a mut String);

impl Visit for MessageVisitor<'_> {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        if field.name() == "message" {
            // Writing to a string cannot fail.
            let _ = write!(self.0, "{value:?}");
        }
    }
}

/// Writes the members of a JSON object, without its braces.
struct JsonMemberWriter<'a> {
    out: &'a mut String,
    first: bool,
    result: fmt::Result,
}

impl<'a> JsonMemberWriter<'a> {
    const fn new(out: &'a mut String, first: bool) -> Self {
        Self { out, first, result: Ok(()) }
    }

    fn write_member(&mut self, field: &Field, value: impl FnOnce(&mut String) -> fmt::Result) {
        if self.result.is_err() {
            return;
        }
        if !std::mem::replace(&mut self.first, false) {
            self.out.push(',');
        }
        // Field names need no escaping: they are identifiers or our own literals.
        let name = field.name();
        let name = name.strip_prefix("r#").or_else(|| name.strip_prefix(JSON_FIELD_PREFIX)).unwrap_or(name);
        self.out.push('"');
        self.out.push_str(name);
        self.out.push_str("\":");
        self.result = value(self.out);
    }

    fn write_quoted(&mut self, field: &Field, text: impl FnOnce(&mut JsonEscaper<'_>) -> fmt::Result) {
        self.write_member(field, |out| {
            out.write_char('"')?;
            text(&mut JsonEscaper(out))?;
            out.write_char('"')
        });
    }

    fn write_plain(&mut self, field: &Field, value: impl fmt::Display) {
        self.write_member(field, |out| write!(out, "{value}"));
    }
}

impl Visit for JsonMemberWriter<'_> {
    fn record_f64(&mut self, field: &Field, value: f64) {
        if value.is_finite() { self.write_plain(field, value) } else { self.write_plain(field, "null") }
    }

    fn record_i64(&mut self, field: &Field, value: i64) {
        self.write_plain(field, value);
    }

    fn record_u64(&mut self, field: &Field, value: u64) {
        self.write_plain(field, value);
    }

    fn record_i128(&mut self, field: &Field, value: i128) {
        self.write_plain(field, value);
    }

    fn record_u128(&mut self, field: &Field, value: u128) {
        self.write_plain(field, value);
    }

    fn record_bool(&mut self, field: &Field, value: bool) {
        self.write_plain(field, value);
    }

    fn record_str(&mut self, field: &Field, value: &str) {
        self.write_quoted(field, |out| out.write_str(value));
    }

    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        if field.name().starts_with(JSON_FIELD_PREFIX) {
            return self.write_member(field, |out| write!(out, "{value:?}"));
        }
        self.write_quoted(field, |out| write!(out, "{value:?}"));
    }
}

/// Formats span fields as JSON members without braces.
#[derive(Clone, Copy, Debug)]
pub struct JsonFields;

impl<'writer> FormatFields<'writer> for JsonFields {
    fn format_fields<R: RecordFields>(&self, mut writer: Writer<'writer>, fields: R) -> fmt::Result {
        let is_first_member = true;
        let mut text = String::with_capacity(TYPICAL_LINE_BYTES);
        let mut members = JsonMemberWriter::new(&mut text, is_first_member);
        fields.record(&mut members);
        members.result?;
        writer.write_str(&text)
    }

    fn add_fields(
        &self,
        current: &'writer mut FormattedFields<Self>,
        fields: &tracing::span::Record<'_>,
    ) -> fmt::Result {
        let first = current.fields.is_empty();
        let mut members = JsonMemberWriter::new(&mut current.fields, first);
        fields.record(&mut members);
        members.result
    }
}

/// Formats an event as one JSON object: its own fields at the top level, and the enclosing span as one member.
#[derive(Clone, Copy, Debug)]
pub struct JsonFormatter;

impl<S> FormatEvent<S, JsonFields> for JsonFormatter
where
    S: Subscriber + for<'a> LookupSpan<'a>,
{
    fn format_event(
        &self,
        context: &FmtContext<'_, S, JsonFields>,
        mut writer: Writer<'_>,
        event: &Event<'_>,
    ) -> fmt::Result {
        let metadata = event.metadata();
        if metadata.target() == audit::TARGET {
            // The audit line's own members come first, in their original order.
            let mut line = String::new();
            event.record(&mut MessageVisitor(&mut line));
            let members = line.strip_suffix('}').ok_or(fmt::Error)?;
            return writeln!(
                writer,
                "{members},\"level\":\"{}\",\"target\":\"{}\"}}",
                metadata.level(),
                metadata.target()
            );
        }
        let mut line = String::with_capacity(TYPICAL_LINE_BYTES);
        line.push_str("{\"timestamp\":\"");
        write_time(&mut line, SystemTime::now())?;
        line.extend(["\",\"level\":\"", metadata.level().as_str(), "\""]);
        let is_first_member = false;
        let mut members = JsonMemberWriter::new(&mut line, is_first_member);
        event.record(&mut members);
        members.result?;
        line.extend([",\"target\":\"", metadata.target(), "\""]);
        let parent = event.parent().and_then(|id| context.span(id)).or_else(|| context.lookup_current());
        if let Some(span) = parent {
            line.push_str(",\"span\":{");
            let extensions = span.extensions();
            if let Some(fields) = extensions.get::<FormattedFields<JsonFields>>().filter(|fields| !fields.is_empty()) {
                line.extend([fields.as_str(), ","]);
            }
            line.extend(["\"name\":\"", span.name(), "\"}"]);
        }
        line.push_str("}\n");
        writer.write_str(&line)
    }
}

#[cfg(test)]
mod tests {
    use std::io;
    use std::sync::{Arc, Mutex};

    use serde_json::{Value, json};
    use tracing_subscriber::fmt::MakeWriter;

    use super::*;

    #[derive(Clone, Default)]
    struct CapturedOutput(Arc<Mutex<Vec<u8>>>);

    impl io::Write for CapturedOutput {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.lock().unwrap().extend_from_slice(bytes);
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    impl MakeWriter<'_> for CapturedOutput {
        type Writer = Self;

        fn make_writer(&self) -> Self {
            self.clone()
        }
    }

    /// Captures the logged lines and parses them with an independent JSON parser.
    fn capture_lines(emit: impl FnOnce()) -> Vec<Value> {
        let captured = CapturedOutput::default();
        let builder =
            tracing_subscriber::fmt().fmt_fields(JsonFields).event_format(JsonFormatter).with_writer(captured.clone());
        tracing::subscriber::with_default(builder.finish(), emit);
        let bytes = captured.0.lock().unwrap().clone();
        let text = String::from_utf8(bytes).unwrap();
        assert!(text.ends_with('\n'));
        text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
    }

    #[test]
    fn timestamp_matches_the_standard_format() {
        for micros in [0, 1, 951_782_399_999_999, 1_798_761_599_000_100, 4_102_444_800_123_456] {
            let system_time = SystemTime::UNIX_EPOCH + std::time::Duration::from_micros(micros);
            let mut text = String::new();
            write_time(&mut text, system_time).unwrap();
            let other = OffsetDateTime::parse(&text, &time::format_description::well_known::Rfc3339).unwrap();
            assert_eq!((text.len(), other), (27, OffsetDateTime::from(system_time)), "{text}");
        }
    }

    #[test]
    fn every_kind_of_value_is_json() {
        let odd = "a \"b\" \\ c\n\r\t\u{1}\u{7f} ä 🦀";
        let lines = capture_lines(|| {
            let error: &dyn std::error::Error = &io::Error::other("no \"way\"");
            tracing::warn!(
                odd,
                debug = ?odd,
                display = %odd,
                minus = -3,
                large = u64::MAX,
                half = 0.5,
                none = f64::NAN,
                yes = true,
                r#type = "t",
                error,
                absent = Option::<u8>::None,
                "said {odd}"
            );
        });
        let line = &lines[0];
        for (name, value) in [
            ("level", json!("WARN")),
            ("odd", json!(odd)),
            ("debug", json!(format!("{odd:?}"))),
            ("display", json!(odd)),
            ("minus", json!(-3)),
            ("large", json!(u64::MAX)),
            ("half", json!(0.5)),
            ("none", Value::Null),
            ("yes", json!(true)),
            ("type", json!("t")),
            ("error", json!("no \"way\"")),
            ("message", json!(format!("said {odd}"))),
            ("target", json!(module_path!())),
        ] {
            assert_eq!(line[name], value, "{name}");
        }
        assert!(line.get("absent").is_none() && line.get("span").is_none());
        assert!(line["timestamp"].as_str().unwrap().ends_with('Z'));
    }

    #[test]
    fn lists_and_objects_are_not_quoted() {
        let lines = capture_lines(|| tracing::info!("@type" = "T", "json.scopes" = %json!(["a", "b"]), "said"));
        assert_eq!((&lines[0]["@type"], &lines[0]["scopes"]), (&json!("T"), &json!(["a", "b"])));
    }

    #[test]
    fn audit_line_keeps_its_own_members() {
        let emit = json!({"@type": "T", "timestamp": "T", "message": "a \"b\""});
        let lines = capture_lines(|| tracing::info!(target: audit::TARGET, "{emit}"));
        let mut expected = emit;
        expected["level"] = "INFO".into();
        expected["target"] = audit::TARGET.into();
        assert_eq!(lines[0].to_string(), expected.to_string(), "the order of the fields is preserved");
    }

    #[test]
    fn enclosing_span_is_written_as_one_member() {
        let lines = capture_lines(|| {
            let span = tracing::info_span!("request", id = "a\"b", later = tracing::field::Empty);
            span.in_scope(|| tracing::info!("before"));
            span.record("later", 7);
            span.in_scope(|| tracing::info!("after"));
            tracing::info_span!("bare").in_scope(|| tracing::info!("in"));
        });
        assert_eq!(lines[0]["span"], json!({"id": "a\"b", "name": "request"}));
        assert_eq!(lines[1]["span"], json!({"id": "a\"b", "later": 7, "name": "request"}));
        assert_eq!(lines[2]["span"], json!({"name": "bare"}));
    }
}
