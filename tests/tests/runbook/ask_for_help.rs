use anyhow::Result;

#[test]
fn support_bundle_can_be_created_on_any_host() -> Result<()> {
    super::run_section("## Ask for help")
}
