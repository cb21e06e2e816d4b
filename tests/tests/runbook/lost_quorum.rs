use anyhow::Result;

#[test]
fn lost_quorum_is_recovered_as_documented() -> Result<()> {
    super::run_section("## A lost quorum")
}
