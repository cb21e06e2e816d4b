//! Tests of timestamps. The objects themselves are tested at the endpoints that serve them.

use super::*;

#[test]
fn timestamps_are_parsed_in_all_common_formats() {
    let noon = Some(TimestampInput(Some(1_801_310_400_000)));
    for text in [
        "2027-01-30T12:00:00Z",
        "2027-01-30T12:00:00.000Z",
        "2027-01-30T13:00:00.000+01:00",
        "2027-01-30T13:00:00+0100",
        "2027-01-30T12:00:00",
        "2027-01-30T12:00:00.000",
        "2027-01-30 12:00:00",
        "2027-01-30T12:00",
        " 2027-01-30T12:00:00Z\n",
    ] {
        assert_eq!(TimestampInput::parse(text), noon, "{text}");
    }
    assert_eq!(TimestampInput::parse("2027-01-30").and_then(|day| day.0), Some(1_801_267_200_000));
    assert_eq!(TimestampInput::parse(""), Some(TimestampInput(None)));
    for bad in ["31.1.2027", "1/31/2027", "tomorrow", "2027-13-01T00:00:00Z", "1801310400000", "1960-01-01T00:00:00Z"] {
        assert_eq!(TimestampInput::parse(bad), None, "{bad}");
    }
    let parse_json = |text: &str| serde_json::from_str::<TimestampInput>(text).ok();
    assert_eq!(parse_json("1801310400000"), noon);
    assert_eq!((parse_json("null"), parse_json("\"\"")), (Some(TimestampInput(None)), Some(TimestampInput(None))));
    assert_eq!((parse_json("true"), parse_json("-1"), parse_json("\"31.1.2027\"")), (None, None, None));
    assert_eq!(format_timestamp(1_801_310_400_007), "2027-01-30T12:00:00.007Z");
}
