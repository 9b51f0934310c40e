package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.net.kernel.GuardedHost.CHECK;
import static swarm.net.kernel.GuardedHost.LEAVE;
import static swarm.net.kernel.GuardedHost.RESTART;
import static swarm.net.kernel.GuardedHost.run;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A forwarded port admits the same clients as a program of the host, see [GuardedHost].
class HostFirewallSlow {
    private static final String ALL = "80,5432 80,5432 80,5432";
    /// Client 2 is a friend, 3 a stranger, and 4 is banned.
    private static final String GUARDED = "80,5432 80 -";
    private static final String IPTABLES = """
            iptables -N bans; iptables -N empty; iptables -N office; iptables -N inner
            iptables -A bans -s 10.77.1.4 -j REJECT; iptables -A bans -j RETURN
            iptables -A inner -s 10.77.1.2 -m comment --comment 'not -j DROP' -j ACCEPT
            iptables -A office -j inner; iptables -A office -j LOG --log-prefix '[no -g x] '
            iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT
            iptables -A INPUT -p icmp --icmp-type 8 -j ACCEPT
            iptables -A INPUT -j empty; iptables -A INPUT -p tcp -j bans
            iptables -A INPUT -p tcp --dport 5432 -g office
            iptables -A INPUT -p tcp -m multiport --dports 80,5432 -m limit --limit 99/s -j ACCEPT
            iptables -P INPUT DROP
            """;
    private static final String NFTABLES = """
            nft -f - <<END
            table inet wall {
              set office { type ipv4_addr; elements = { 10.77.1.2 }; }
              counter web { }
              chain db { ip saddr @office accept; ip6 saddr fd00:1::2 accept; }
              chain input {
                type filter hook input priority 10; policy drop;
                ct state established accept; ct status dnat accept
                ip saddr 10.77.1.4 log prefix "we reject it " reject with icmp type admin-prohibited
                ip6 saddr fd00:1::4 meta l4proto tcp reject with tcp reset comment "# banned"
                tcp dport 80 counter name web accept
                tcp dport vmap { 5432 : jump db }
              }
              chain output { type filter hook output priority 0; tcp dport 9 drop; }
            }
            END
            """;
    private static final String OURS = "(iptables-save; ip6tables-save; nft list tables; "
            + "ipset list -n) | grep -ci swarm || :";
    private static final String OFFICE = "iptables -F INPUT; ipset -q destroy office || :; "
            + "ipset create office %s; ipset add office 10.77.1.%d; "
            + "iptables -A INPUT -p tcp --syn -m set ! --match-set office src -j DROP";

    @Test void inputDecidesAsForAProgramOfTheHost() throws IOException {
        assertEquals(List.of(GUARDED, ALL, GUARDED, ALL, "0"), run(IPTABLES + "direct; ask", CHECK,
                "ask; iptables -P INPUT ACCEPT; iptables -F", CHECK, "ask", OURS));
    }

    @Test void inputOfTheLegacyIptablesDecidesToo() throws IOException {
        assertEquals(List.of(GUARDED, GUARDED), run("""
                mount --bind /usr/sbin/xtables-legacy-multi /usr/sbin/xtables-nft-multi
                iptables -t nat -N DOCKER; iptables -t nat -A DOCKER -p tcp -j DNAT --to 10.77.2.2
                """ + IPTABLES + "direct", CHECK, "ask"));
    }

    @Test void inputOfIp6tablesDecidesOnIpv6Clients() throws IOException {
        assertEquals(List.of(GUARDED, GUARDED, ALL), run(IPTABLES.replace("iptables", "ip6tables")
                .replace("10.77.1.", "fd00:1::").replace("icmp --icmp-type 8", "ipv6-icmp")
                + "direct 6", CHECK, "ask 6; ask"));
    }

    @Test void portClosedOnlyForIpv4IsClosedOverIpv6ButToAcceptedClients() throws IOException {
        assertEquals(List.of("80 80,5432 80"),
                run(IPTABLES + "ip6tables -A INPUT -s fd00:1::3 -j ACCEPT", CHECK, "ask 6"));
    }

    @Test void acceptedClientStillPassesTheRestOfMangleWithoutOurMark() throws IOException {
        assertEquals(List.of("80 80 -"), run(IPTABLES + """
                iptables -t mangle -A PREROUTING -p tcp --dport 5432 -j DROP
                iptables -t mangle -A PREROUTING -m mark ! --mark 0 -j DROP""", CHECK, "ask"));
    }

    @Test void listOfRecentClientsLimitsThem() throws IOException {
        assertEquals(List.of(ALL, "80 80 80"), run("""
                iptables -A INPUT -p tcp --dport 5432 -m recent --set
                iptables -A INPUT -p tcp --dport 5432 -m recent --rcheck --hitcount 2 -j REJECT""",
                CHECK, "ask; ask"));
    }

    @Test void tableOfNftablesDecidesAsForAProgramOfTheHost() throws IOException {
        assertEquals(List.of(GUARDED, GUARDED, ALL, GUARDED, GUARDED, "80,5432 80,5432 -", "1"),
                run(NFTABLES + "direct; direct 6; ask", CHECK,
                        "ask; ask 6; nft add element inet wall office { 10.77.1.3 }", CHECK,
                        "ask; nft list tables | grep -c SWARM"));
    }

    @Test void rulesOfNftInTheTablesOfIptablesDecide() throws IOException {
        assertEquals(List.of(GUARDED, GUARDED), run("""
                iptables -A INPUT -s 10.77.1.2 -j ACCEPT
                nft add rule ip filter INPUT ct state new tcp dport { 5432, 6379 } drop
                iptables -t mangle -A INPUT -s 10.77.1.4 -j DROP; direct""", CHECK, "ask"));
    }

    @Test void nothingIsWrittenWhileTheRulesAreUnchanged() throws IOException {
        String handles = "nft --stateless --handle list ruleset | md5sum";
        List<String> sums =
                run(IPTABLES + NFTABLES, CHECK, handles, CHECK, RESTART, CHECK, handles);
        assertEquals(List.of(sums.getFirst(), sums.getFirst()), sums);
    }

    @Test void copiesReturnAfterAFlushAndEndWithTheMembership() throws IOException {
        String copies = "nft list tables | sed -n '/SWARM/s/^/delete /p' | nft -f -; "
                + "iptables -t mangle -F; iptables -t mangle -X; ip6tables -t mangle -F; "
                + "ip6tables -t mangle -X; ipset destroy $(ipset list -n | grep swarm) || :";
        assertEquals(List.of("80 80 -", "0"), run(NFTABLES.replace("10.77.1.2", "10.77.1.3")
                + OFFICE.formatted("hash:ip", 2) + "; ipset add office 10.77.1.4; "
                + "iptables -I INPUT -p tcp --dport 80 -j ACCEPT", CHECK, copies, CHECK, "ask",
                RESTART, LEAVE, LEAVE, OURS));
    }

    @Test void operatorMakesASetAnewAndItsCopyFollows() throws IOException {
        assertEquals(List.of("80,5432 - -", "- 80,5432 -", "- - 80,5432", "2"), run(
                OFFICE.formatted("hash:net", 2), CHECK, "ask", OFFICE.formatted("hash:net", 3),
                CHECK, "ask", OFFICE.formatted("hash:ip", 4), CHECK, "ask", CHECK,
                "ipset list -n | wc -l"));
    }

    @Test void setIsNotHeldIfItCannotBeCopied() throws IOException {
        List<String> lines = run(OFFICE.formatted("hash:net", 2)
                + "; mount --bind /dev/null $(command -v ipset)", CHECK,
                "ask; umount $(readlink -f /usr/sbin/ipset); iptables -F; ipset destroy office");
        assertTrue(lines.getFirst().matches(".*--match-set office.* cannot be copied, so published "
                + "port 80/tcp may be open.*"), lines.toString());
        assertEquals(ALL, lines.getLast());
    }

    @Test void membersOfAListOfSetsAreNotHeld() throws IOException {
        List<String> lines = run("""
                ipset create office hash:ip; ipset create all list:set; ipset add all office
                iptables -A INPUT -m set --match-set all src -j DROP""", CHECK,
                "ipset flush all; ipset destroy office");
        assertTrue(lines.getFirst().contains("cannot be copied"), lines.toString());
    }

    @Test void tableThatCannotBeCopiedIsNamedAndLocksNobodyOut() throws IOException {
        List<String> lines = run(NFTABLES, CHECK,
                "nft add rule inet wall input tcp dport 9 synproxy mss 1460 wscale 7", CHECK,
                "ask");
        assertTrue(lines.getFirst().startsWith("published ports do not obey the table inet wall"),
                lines.toString());
        assertEquals(ALL, lines.getLast());
    }

    @Test void operatorMayNameChainsAlmostLikeOurs() throws IOException {
        assertEquals(List.of(GUARDED, GUARDED, GUARDED), run(IPTABLES.replace("bans", "SWARM-NODES")
                .replace("office", "SWARM-CLOSED") + "direct", CHECK, "ask; direct"));
        assertEquals(List.of(GUARDED), run(NFTABLES.replace("wall", "SWARM-WALL")
                .replace("db", "swarm-ports").replace("tcp dport 80 c", "jump SWARM-WEB; #")
                .replace("counter web { }", "chain SWARM-WEB { tcp dport 80 accept; }"),
                CHECK, "ask"));
    }

    @Test void memberThatTheOperatorRenewsDoesNotExpireInTheCopy() throws IOException {
        assertEquals(List.of("80,5432 80,5432 -", "timeout 3650d", "timeout 3650d"), run("""
                nft -f - <<END
                table inet wall {
                  set bans { type ipv4_addr; flags dynamic; timeout 1h; elements = {
                    10.77.1.4, 10.77.1.5 timeout 2h comment "a, b" }; }
                  chain input { type filter hook input priority 0
                    ip saddr @bans update @bans { ip saddr } drop; }
                }
                END""", CHECK, "ask; nft -s list $(nft list tables | grep SWARM) "
                + "| grep '10.77.1.[45]' | grep -o 'timeout [0-9a-z]*'"));
    }

    @Test void banWithoutAnEndIsNotMadeInTheCopy() throws IOException {
        List<String> lines = run(input("""
                ip saddr @seen drop; tcp dport 5432 add @seen { ip saddr } drop"""), CHECK,
                "ask >/dev/null; ask");
        assertTrue(lines.getFirst().endsWith("the set seen without a timeout"), lines.toString());
        assertEquals(ALL, lines.getLast());
    }

    @Test void countOfMembersInANewerListingIsIgnored() throws IOException {
        assertEquals(List.of("80 80 80"), run(input("tcp dport 5432 add @seen { ip saddr } drop")
                + """
                cp /usr/sbin/nft /run/netns/nft; cat >/run/netns/newer <<'END'
                #!/bin/bash
                set -o pipefail; /run/netns/nft "$@" | sed 's/^\\t\\tsize .*/&\\t# count 1/'
                END
                chmod +x /run/netns/newer; mount --bind /run/netns/newer /usr/sbin/nft""",
                CHECK, "ask"));
    }

    @Test void rejectionWithIcmpIsForOneFamily() throws IOException {
        assertEquals(List.of("5432 5432 5432", "80 80 80"), run(input("""
                tcp dport 80 reject with icmp type port-unreachable
                tcp dport 5432 reject with icmpv6 type port-unreachable"""), CHECK, "ask; ask 6"));
    }

    @Test void inputChainsKeepTheirOrder() throws IOException {
        assertEquals(List.of("80,5432 - -"), run("""
                nft -f - <<END
                table inet wall {
                  chain one { type filter hook input priority -10; ip saddr 10.77.1.2 mark set 8; }
                  chain last { type filter hook input priority security; mark != 16 drop; }
                  chain two { type filter hook input priority filter; mark 8 mark set 16; }
                }
                END""", CHECK, "ask"));
    }

    @Test void markOfAnotherTableDecides() throws IOException {
        String marks = """
                nft -f - <<END
                table inet bans {
                  chain one { type filter hook input priority -10; ip saddr 10.77.1.4 mark set 8; }
                }
                END
                """;
        String wall = input("mark 8 drop");
        for (String rules : List.of(marks + wall, wall + marks)) {
            assertEquals(List.of("80,5432 80,5432 -", "80,5432 80,5432 -"),
                    run(rules + "direct", CHECK, "ask"));
        }
    }

    @Test void markOfAnInputChainChoosesNoRoute() throws IOException {
        String rules = input("""
                ip saddr 10.77.1.2 mark set 8 comment "meta mark set 8"
                ip saddr 10.77.1.3 mark set ip saddr map { 10.77.1.3 : 8 }
                ip saddr 10.77.1.4 mark set mark | 16; mark 16 drop""")
                + "ip rule add fwmark 8 blackhole; ";
        assertEquals(List.of("80,5432 80,5432 -", "80,5432 80,5432 -"),
                run(rules + "direct", CHECK, "ask"));
    }

    @Test void markFromBeforeTheInputChainsStays() throws IOException {
        assertEquals(List.of("- 80,5432 -"), run(input("""
                mark set ip saddr map { 10.77.1.9 : 1 }; mark set mark & 0xff
                ip saddr 10.77.1.4 mark set 8 drop""") + """
                iptables -t mangle -A PREROUTING -s 10.77.1.2 -j MARK --set-mark 8
                iptables -A FORWARD -m mark --mark 8 -j DROP""", CHECK, "ask"));
    }

    @Test void banByAnEarlierMarkOutlastsTheMarksOfAnInputChain() throws IOException {
        for (String test : List.of("tcp dport 9 drop", "mark 5 drop")) {
            assertEquals(List.of("- - 80,5432"), run(input("mark set 1; ct mark set 2; " + test)
                    + """
                    iptables -t mangle -A PREROUTING -s 10.77.1.2 -j MARK --set-mark 8
                    iptables -t mangle -A PREROUTING -s 10.77.1.3 -j CONNMARK --set-mark 9
                    iptables -A FORWARD -m mark --mark 8 -j DROP
                    iptables -A FORWARD -m connmark --mark 9 -j DROP""", CHECK, "ask"));
        }
    }

    @Test void clientOfASharedSubnetKeepsItsMark() throws IOException {
        String rules = input("tcp dport 80 mark set 8; mark set mark | 16; tcp dport 9 drop");
        assertEquals(List.of("80,5432 - -"), run(rules + """
                mark=0x53000100
                iptables -t mangle -A PREROUTING -s 10.77.1.2 -j CONNMARK --set-mark $mark
                iptables -t mangle -A PREROUTING -j CONNMARK --restore-mark
                iptables -A FORWARD -m mark ! --mark $mark -j DROP""", CHECK, "ask"));
    }

    @Test void tablesOfOnePriorityLoseNoBan() throws IOException {
        String marks = """
                nft -f - <<END
                table inet bans {
                  chain one { type filter hook input priority 0; ip saddr 10.77.1.4 mark set 8; }
                }
                END
                """;
        String wall = input("mark 8 drop");
        assertEquals(List.of("80,5432 80,5432 -", "80,5432 80,5432 -"),
                run(wall + marks + "direct", CHECK, "ask"));
        String olderTable = "nft add table inet bans; ";
        assertEquals(List.of("80,5432 80,5432 -", "80,5432 80,5432 -"),
                run(olderTable + wall + marks + "direct", CHECK, "ask"));
    }

    @Test void jumpThatCannotBeCopiedAdmitsOnlyWhomItsChainAdmits() throws IOException {
        assertEquals("80,5432 80 80", run("""
                iptables -N vpn; iptables -N inner; iptables -A vpn -j inner
                iptables -A inner -s 10.77.1.2 -j ACCEPT; iptables -A inner -j DROP
                iptables -A INPUT -m mark --mark 7 -j vpn
                iptables -A INPUT -p tcp --dport 5432 -j DROP""", CHECK, "ask").getLast());
    }

    @Test void typeOfAddressOnOneInterfaceIsCopied() throws IOException {
        assertEquals(List.of("80 80 80"), run("""
                iptables -A INPUT -p tcp --dport 80 -m addrtype --dst-type LOCAL \\
                    --limit-iface-in -j ACCEPT; iptables -P INPUT DROP""", CHECK, "ask"));
    }

    @Test void ruleOfNftInDockerUserIsNamed() throws IOException {
        assertEquals(List.of("published ports may bypass DOCKER-USER: it has a rule of nft"),
                run("""
                        iptables -N DOCKER-USER; iptables -A FORWARD -j DOCKER-USER
                        nft add rule ip filter DOCKER-USER ct state invalid drop""", CHECK));
    }

    @Test void legacyRulesThatAreNotCopiedAreNamed() throws IOException {
        String bypass = "published ports may bypass the rules in ";
        assertEquals(List.of(bypass + "the table filter of iptables-legacy",
                bypass + "the table mangle of ip6tables-legacy"), run(
                "iptables-legacy -A INPUT -j DROP", CHECK, "iptables-legacy -F", CHECK,
                "ip6tables-legacy -t mangle -A INPUT -j DROP", CHECK));
    }

    /// Returns a script that makes an input chain of nftables, and an empty set `seen`.
    private static String input(String rules) {
        return """
                nft -f - <<END
                table inet wall {
                  set seen { type ipv4_addr; size 99; flags dynamic; }
                  chain input { type filter hook input priority 0; %s; }
                }
                END
                """.formatted(rules);
    }
}
