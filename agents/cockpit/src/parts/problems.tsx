import { hasButtons, RemedyButtons } from "../actions/remedies";
import { href } from "../router";
import { count } from "../text/format";
import { useDomain, type Domain } from "../views/domain";
import { SEVERITIES, type Problem } from "../views/problems";
import { Section, Words } from "./layout";
import { GuestLink, HostLink } from "./links";
import { StateLabel } from "./state";
import { DataTable, type Column } from "./table";

const MAX_LINKS = 4;

function About({ problem, own }: { problem: Problem; own: string }) {
  const domain = problem.domain === own ? undefined : (problem.domain ?? undefined);
  const links = [
    ...problem.hosts.map((name, index) => <HostLink key={`h${index}`} name={name} domain={domain} />),
    ...problem.guests.map((name, index) => <GuestLink key={`g${index}`} name={name} domain={domain} />),
  ];
  if (links.length === 0) return problem.where;
  const more = Math.max(links.length - MAX_LINKS, 0) + problem.more_guests;
  return <span className="wd-inline">{links.slice(0, MAX_LINKS)}{more > 0 && `and ${more} more`}</span>;
}

interface Props {
  /** Worst first, as wardomd sends them. */
  problems: Problem[];
  /** This host's domain. */
  own: string;
  /** That domain, if the page has it anyway. */
  live?: Domain;
  withDomains?: boolean;
  omitted?: number;
}

/** Nothing, if there is no problem. */
export function Problems({ problems, own, live, withDomains, omitted = 0 }: Props) {
  const canAct = (problem: Problem) => problem.domain === own && hasButtons(problem);
  const polled = useDomain(!live && problems.some(canAct)).data;
  const ownDomain = live ?? polled;
  if (problems.length === 0) return null;
  const domain: Column<Problem> = {
    title: "Domain",
    value: (row) => row.domain ?? "all",
    render: (row) => (row.domain ? <a href={href("domain", { name: row.domain })}>{row.domain}</a> : "all"),
  };
  const columns: Column<Problem>[] = [
    { title: "Severity", value: (row) => row.severity, order: (row) => SEVERITIES.indexOf(row.severity), render: (row) => <StateLabel state={row.severity} /> },
    ...(withDomains ? [domain] : []),
    { title: "About", value: (row) => row.where, render: (row) => <About problem={row} own={own} /> },
    { title: "Problem", value: (row) => `${row.what} [${row.id}]`, render: (row) => <><Words text={row.what} /> <span className="wd-quiet" title={`wardomctl explain ${row.id}`}>[{row.id}]</span></> },
    {
      title: "Remedy",
      value: (row) => row.do,
      render: (row) => <><Words text={row.do} />{ownDomain && canAct(row) && <RemedyButtons problem={row} domain={ownDomain} />}</>,
    },
  ];
  return (
    <Section title="Problems">
      <DataTable label="Problems" columns={columns} rows={problems} rowKey={(row) => String(problems.indexOf(row))} perPage={10} empty="" />
      {omitted > 0 && <p className="wd-quiet">{count(omitted, "lesser problem")} left out. Each domain&apos;s own console lists all of its problems.</p>}
    </Section>
  );
}
