# The Homebrew formula. `make dist` fills in the addresses and checksums.
class Strata < Formula
  desc "Coordination for agents that share a workspace"
  homepage "@URL@"
  version "@VERSION@"
  license "Apache-2.0"

  on_macos do
    depends_on macos: :monterey

    on_arm do
      url "@URL@/strata-@VERSION@-macos-arm64.tar.gz"
      sha256 "@macos-arm64@"
    end
    on_intel do
      url "@URL@/strata-@VERSION@-macos-x86_64.tar.gz"
      sha256 "@macos-x86_64@"
    end
  end

  on_linux do
    on_arm do
      url "@URL@/strata-@VERSION@-linux-arm64.tar.gz"
      sha256 "@linux-arm64@"
    end
    on_intel do
      url "@URL@/strata-@VERSION@-linux-x86_64.tar.gz"
      sha256 "@linux-x86_64@"
    end
  end

  def install
    bash_completion.install "share/bash-completion/completions/strata"
    prefix.install "bin", "share"
  end

  test do
    system bin/"strata", "init", "--new"
    system bin/"strata", "fact", "set", "api", "port", "8080", "--agent", "ann"
    assert_equal "8080\n", shell_output("#{bin}/strata fact get api port --agent bob")
  end
end
