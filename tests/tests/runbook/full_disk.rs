use anyhow::Result;

#[test]
fn full_disk_is_detected_and_resolved_as_documented() -> Result<()> {
    super::run_section("## A full disk")
}
