use anyhow::Result;

#[test]
fn damaged_node_rejoins_as_documented() -> Result<()> {
    super::run_section("## A damaged node")
}
